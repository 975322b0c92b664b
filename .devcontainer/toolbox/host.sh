#!/bin/sh
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The host's side of ./slipway toolbox. It needs only a POSIX shell and Docker or Podman.
# ./slipway and make first ask "host.sh --takes slipway WORD..." or "host.sh --takes make GOAL...".
#
# The engine, COMMAND and the lists have several words:
# shellcheck disable=SC2086
set -e # with -u, old shells refuse an empty "$@"

usage() {
    cat <<'TEXT'
Usage: ./slipway toolbox COMMAND...              run a command in the project's toolbox, starting it if needed
       ./slipway toolbox --stop                  stop the toolbox and its cluster, keeping the data
       ./slipway toolbox --remove [--confirm]    remove the toolbox and its cluster, data, backups and keys

The toolbox is a privileged container with all of Slipway's dependencies. Configure it with these variables:
  SLIPWAY_TOOLBOX           yes: start it without asking; no: never use it
  SLIPWAY_TOOLBOX_ENV       variables to pass into the toolbox, such as "AWS_ACCESS_KEY_ID KUBECONFIG"
  SLIPWAY_TOOLBOX_FOLDERS   additional folders to mount, separated by colons
  SLIPWAY_TOOLBOX_PORTS     additional ports to publish on 127.0.0.1, such as "8085 8448"
  SLIPWAY_TOOLBOX_ENGINE    the container engine, such as "sudo podman" (default: docker, then podman)
  SLIPWAY_TOOLBOX_BASE      a custom Debian 12 base image, such as one configured for your mirror
TEXT
}

# A named variable may share its name with one of this script's own, so each value is first copied to _given_NAME.
keep_named_values() {
    [ -n "${SLIPWAY_TOOLBOX_ENV:-}" ] || return 0
    for _slipway_name in $(printf %s "$SLIPWAY_TOOLBOX_ENV" | LC_ALL=C tr -c 'A-Za-z0-9_' ' '); do
        case $_slipway_name in [0-9]*) continue ;; esac # find_variables names the mistake
        eval "[ -z \"\${$_slipway_name+set}\" ] || _given_$_slipway_name=\${$_slipway_name}"
    done
}
keep_named_values

# These go in unnamed, unless they contain a login or an address on loopback.
PROXIES="http_proxy https_proxy no_proxy HTTP_PROXY HTTPS_PROXY NO_PROXY"
MIRRORS="PIP_INDEX_URL GOPROXY SLIPWAY_CONDA_CHANNEL SLIPWAY_DEBIAN_MIRROR SLIPWAY_DEBIAN_SECURITY_MIRROR"
MIRRORS="$MIRRORS SLIPWAY_SCAN_DATABASE"
# These are no credentials.
PLAIN="USER TERM COLUMNS NO_COLOR CI SOURCE_DATE_EPOCH SLIPWAY_OUTPUT MAKEFLAGS ARGS"
PLAIN="$PLAIN SSL_CERT_FILE PIP_CERT REQUESTS_CA_BUNDLE CURL_CA_BUNDLE GIT_SSL_CAINFO AWS_CA_BUNDLE"
# Each with the default of its role.
PORT_SETTINGS='registry_port=5001 registry_pull_port=5002 ingress_http_port=8080 ingress_https_port=8443'
PORT_SETTINGS="$PORT_SETTINGS kind_api_port=16443"
# A folder of this machine in their place would break the toolbox, or get its files.
OWN_FOLDERS='/bin /dev /etc /lib /opt /proc /root /run /sbin /sys /tmp /usr /usr/bin /usr/lib /var /var/lib /var/tmp'
FIRST_RELAY=61001 # above the ports that Linux gives to clients
COMMAND='/usr/bin/python3 /opt/toolbox/command.py'
STALE=75          # of command.py
NL='
'

say() { printf 'slipway: %s\n' "$@" >&2; }
# Docker ends with 125 after its own failures, too, so that they differ from those of the command.
fail() { say "$@" && exit 125; }
checksum() { crc=$(cksum) && echo "${crc%% *}"; }
physical() { (CDPATH='' cd -P -- "$1" 2>/dev/null && pwd -P); }
has_program() { command -v "$1" >/dev/null 2>&1; }
engine() { $engine_command "$@"; }
inside() { engine exec "$name" $COMMAND "$@" </dev/null; }

main() {
    # Root on Debian does every job itself.
    if [ "${1:-}" = --takes ] && [ "$(id -u)" = 0 ] && has_program apt-get; then exit 1; fi
    locate
    case "${1:-}" in
        "" | -h | --help) usage ;;
        --takes) shift && takes "$@" ;;
        --slipway) shift && enter "$(script)" "$@" ;;
        --stop) shift && stop "$@" ;;
        --remove) shift && remove "$@" ;;
        -*) fail "the toolbox has no option ${1%%=*}; see ./slipway toolbox --help" ;;
        *) enter "$@" ;;
    esac
}

locate() {
    source_folder=$(physical "$(dirname -- "$0")")
    project=$(physical "$source_folder/../..")
    label=$(printf %s "${project##*/}" | LC_ALL=C tr '[:upper:]' '[:lower:]' | LC_ALL=C tr -cd 'a-z0-9' | cut -c 1-20)
    name=slipway-toolbox-${label:-project}-$(printf '%s %s' "$(id -u)" "$project" | checksum)
    # The consent, with the engine. It lies outside of the project, so that no repository can bring it along.
    record=${XDG_STATE_HOME:-${HOME:-}/.local/state}/slipway/toolboxes/$name
}

# Advice repeats the script's name as it was typed.
script() { if [ "$(pwd -P)" = "$project" ]; then echo ./slipway; else printf '%s\n' "$project/slipway"; fi; }

# --- Who does a job ---------------------------------------------------------------------------------------------------

# End with 0 if the toolbox does the job, and with 1 if this machine tries it.
takes() {
    [ "${SLIPWAY_TOOLBOX:-}" != no ] || exit 1
    caller=$1 && shift
    case $caller in
        make) job_of_make "$@" ;;
        *) job_of_verb "$@" ;;
    esac
    if [ "$job" != none ] && [ "${SLIPWAY_TOOLBOX:-yes}" != yes ]; then exit 0; fi # enter names the mistake
    case $job in
        cluster) [ -e "$record" ] || find_engine || leave_to_machine ;;
        wish) { find_engine || leave_to_machine; } && consent || exit 1 ;;
        chore) [ -e "$record" ] && find_engine || exit 1 ;;
        *) exit 1 ;;
    esac
}

leave_to_machine() {
    [ -z "$trouble" ] || say "$trouble"
    exit 1
}

# A "cluster" needs the toolbox. A "wish" is worth asking for it. A "chore" uses one that exists.
job_of_make() {
    job=none
    for goal; do
        case $goal in
            help | .* | *[!a-z-]*) ;;
            --check) [ -e "$record" ] || job=none ;;
            test | test-changed | test-all) [ "$job" = cluster ] || job=wish ;;
            observe-test | pipeline-test) job=cluster ;;
            *)
                [ "$job" != none ] || job=chore
                if grep -Eq "^$goal: (runtime|machine) " "$project/Makefile"; then job=cluster; fi
                ;;
        esac
    done
}

job_of_verb() {
    job=none
    if [ "${1:-}" = completion ]; then
        has_ansible || job=chore
    elif ! has_ansible; then
        job=wish
        if [ -e "$record" ]; then job=cluster; fi
    elif is_embedded "${1:-}"; then
        case ${2:-} in
            "" | -* | help | key | upgrade | add-aws) ;;
            deploy | watch | ship | add-prod | restore)
                if [ -e "$record" ] || ! only_looks "$@"; then job=cluster; fi
                ;;
            *) if [ -e "$record" ]; then job=cluster; fi ;;
        esac
    elif [ -d "$project/inventories/${1:-.none}" ] && ! can_build && ! only_looks "$@"; then
        # The other verbs stay where the keys and logins are.
        case "${2:-} $* " in "deploy "* | "watch "* | "ship "* | *" --provision "*) job=wish ;; esac
    fi
}

has_ansible() {
    has_program python3 && { [ -x "$project/.venv/bin/ansible-playbook" ] || has_program ansible-playbook; }
}

can_build() { has_program apt-get && has_program buildah && has_program mmdebstrap; }
only_looks() { case " $* " in *" --check "* | *" --help "* | *" -h "*) ;; *) return 1 ;; esac; }
is_embedded() {
    [ -n "$1" ] && [ -d "$project/inventories/$1" ] || return 1
    providers=$(values_of "$project/inventories/$1" cluster_provider registry_provider)
    case $providers$NL in *"cluster_provider=kind$NL"* | *"registry_provider=local$NL"*) ;; *) return 1 ;; esac
}

# Print the files below a folder that Ansible reads, without comments. An editor's backups are not among them.
settings_of() {
    below=$1 && set -- /dev/null
    for file in "$below"/* "$below"/*/* "$below"/*/*/* "$below"/*/*/*/*; do
        case ${file##*/} in *.yml | *.yaml | *.json | *.ini) ;; *.* | *~) continue ;; esac
        if [ -f "$file" ]; then set -- "$@" "$file"; fi
    done
    LC_ALL=C awk '{ sub(/^[ \t]*[#;].*/, ""); sub(/[ \t]#.*/, ""); print }' "$@"
}

# values_of INVENTORY NAME[=DEFAULT]...: print a line NAME=VALUE for each value, whether in YAML, JSON or INI.
# Those in host_vars replace the others. A value that is more than a word, such as a template, is "?".
values_of() {
    inventory=$1 && shift
    { settings_of "$inventory/host_vars" && printf '\001' && settings_of "$inventory"; } |
        LC_ALL=C tr '\r\n\t\001' '   \n' | LC_ALL=C awk -v wanted="$*" -v quote="[\"']" '
        function values(name, text,    lines, word) {
            while (match(text, "[^A-Za-z0-9_]" name quote "? *[:=] *(&[^ ]+ +)?" quote "?")) {
                text = substr(text, RSTART + RLENGTH)
                word = match(text, "^[A-Za-z0-9_]+(" quote "|[ ,}])") ? substr(text, 1, RLENGTH - 1) : "?"
                lines = lines name "=" word "\n"
            }
            return lines
        }
        { level[NR] = " " $0 " " }
        END {
            count = split(wanted, settings, " ")
            for (number = 1; number <= count; number++) {
                has_default = split(settings[number], parts, "=") > 1
                lines = values(parts[1], level[1])
                if (lines == "") lines = values(parts[1], level[2])
                if (lines == "" && has_default) lines = settings[number] "\n"
                printf "%s", lines
            }
        }'
}

# Set engine_command. Otherwise set trouble, which is empty on a machine without any engine.
find_engine() {
    trouble=
    if know_engine; then
        try_engine
        return
    fi
    for engine_command in docker podman; do
        if has_program "$engine_command" && try_engine; then return 0; fi
    done
    return 1
}

know_engine() {
    engine_command=${SLIPWAY_TOOLBOX_ENGINE:-$(cat "$record" 2>/dev/null || :)}
    [ -n "$engine_command" ]
}

try_engine() {
    rootless="$engine_command runs without root, so it can't start the toolbox; name an engine with root, such as"
    rootless="$rootless SLIPWAY_TOOLBOX_ENGINE='sudo podman' (on a Mac, run: podman machine set --rootful)"
    # Asking a user's own podman would create its storage.
    if [ "$engine_command $(uname -s) ${CONTAINER_HOST:-}" = "podman Linux " ] && [ "$(id -u)" != 0 ]; then
        trouble=${trouble:-$rootless}
    elif ! engine_facts=$(engine info 2>&1 </dev/null); then
        trouble=${trouble:-$(silence_of_engine)}
    elif printf '%s\n' "$engine_facts" | grep -Eq '^ *rootless(: true)?$'; then
        trouble=${trouble:-$rootless}
    else
        return 0
    fi
    return 1
}

silence_of_engine() {
    if ! has_program "${engine_command%% *}"; then
        echo "the toolbox's engine ${engine_command%% *} is not installed: install it, or set SLIPWAY_TOOLBOX_ENGINE"
    elif printf '%s\n' "$engine_facts" | grep -q 'permission denied'; then
        echo "this user may not use $engine_command: join the group docker," \
            "or set SLIPWAY_TOOLBOX_ENGINE='sudo $engine_command'"
    else
        echo "the toolbox's engine does not answer: start it, or see why with: $engine_command info"
    fi
}

# An engine in a virtual machine often has 2 GiB. Docker tells it in GiB or MiB, and Podman in bytes.
check_memory() {
    gibibytes=$(printf '%s\n' "$engine_facts" | LC_ALL=C awk '
        /^ *Total Memory: [0-9.]+[MG]iB/ { printf "%.0f", $3 / ($3 ~ /MiB/ ? 1024 : 1) }
        /^ *memTotal: [0-9]+/ { printf "%.0f", $2 / 1073741824 }')
    [ "${gibibytes:-8}" -ge 7 ] || say "$engine_command has $gibibytes GiB of memory: for the local cluster, give it 8"
}

need_engine() { find_engine || fail "${trouble:-the toolbox needs Docker or Podman: install one of them}"; }

asks() {
    printf '%s [y/N] ' "$1" >&2
    read -r answer || return 1
    case $answer in [yY] | [yY][eE][sS]) ;; *) return 1 ;; esac
}

can_ask() { [ -t 0 ] && [ -t 2 ]; }

consent() {
    [ ! -e "$record" ] || return 0
    say "the toolbox is a container that $engine_command builds here, to do what this machine can't do itself." \
        "It is privileged: this project's code is root there, and could become root of the engine's machine."
    case ${DOCKER_HOST:-unix:} in
        unix:* | *[/@]localhost:* | *[/@]127.0.0.1:*) ;;
        *) say "DOCKER_HOST names another machine, which needs the project at the same path, and gets the ports." ;;
    esac
    if [ "${SLIPWAY_TOOLBOX:-}" != yes ] && ! { can_ask && asks "Allow that for $project?"; }; then
        say "the toolbox was not started; to answer in advance, set SLIPWAY_TOOLBOX to yes or no"
        return 1
    fi
    { mkdir -p "${record%/*}" && printf '%s\n' "$engine_command" >"$record"; } ||
        fail "$record can't be written: correct that, or set XDG_STATE_HOME"
}

# --- What goes in -----------------------------------------------------------------------------------------------------

is_shared() {
    while IFS= read -r shared_folder; do
        case $1/ in "${shared_folder:-$NL}"/*) return 0 ;; esac
    done <<FOLDERS
$shared
FOLDERS
    return 1
}

check_can_share() {
    case $1 in *"$NL"* | /) fail "the toolbox can't share / or a folder with a line break in its path" ;; esac
    ! is_listed "$1" "$OWN_FOLDERS" || fail "the toolbox has its own $1, so it can't share yours: use a folder in it"
}

share() {
    check_can_share "$1"
    is_shared "$1" || shared=${shared:+$shared$NL}$1
}

# A new project is not committed yet. But a repository of dotfiles, in the home folder, is not the project's.
is_in_repository() {
    git -C "$project" ls-files --error-unmatch slipway >/dev/null 2>&1 && return
    top=$(git -C "$project" rev-parse --show-toplevel 2>/dev/null) || return 1
    case $(physical "${HOME:-/}")/ in "${top%/}"/*) return 1 ;; esac
    ! is_listed "$top" "$OWN_FOLDERS" && ! git -C "$project" check-ignore --quiet slipway
}

# The project, or the repository that has it. Each folder has the same path inside.
find_folders() {
    shared=
    if is_in_repository; then
        share "$(physical "$(git -C "$project" rev-parse --show-toplevel)")"
        share "$(cd "$project" && physical "$(git rev-parse --git-common-dir)")" # a worktree has it elsewhere
    fi
    share "$project"
    share_named_folders
}

# Resolved and then sorted, so that neither another spelling nor another order replaces the container.
share_named_folders() {
    resolved_folders=
    left=${SLIPWAY_TOOLBOX_FOLDERS:-}:
    while [ -n "$left" ]; do
        folder=${left%%:*} left=${left#*:}
        [ -n "$folder" ] || continue
        case $folder in \~/*) folder=${HOME:-}${folder#?} ;; esac # in quotes, the shell leaves it
        resolved=$(cd "$project" && physical "$folder") ||
            fail "SLIPWAY_TOOLBOX_FOLDERS names $folder, which is no folder"
        check_can_share "$resolved" # a line break would split it in the list
        resolved_folders=$resolved_folders$resolved$NL
    done
    while IFS= read -r folder; do
        [ -z "$folder" ] || share "$folder"
    done <<FOLDERS
$(printf %s "$resolved_folders" | LC_ALL=C sort)
FOLDERS
}

# Print the folder of a collection that is installed on this machine, so that both sides run the same code.
installed() {
    left=${ANSIBLE_COLLECTIONS_PATH:-${HOME:-}/.ansible/collections:/usr/share/ansible/collections}:
    while [ -n "$left" ]; do
        folder=${left%%:*} left=${left#*:}
        physical "${folder%/ansible_collections}/ansible_collections/$1" && return
    done
    return 1
}

find_ports() {
    ports=${SLIPWAY_TOOLBOX_PORTS:-}
    for inventory in "$project"/inventories/*; do
        is_embedded "${inventory##*/}" || continue
        settings=$(values_of "$inventory" $PORT_SETTINGS)
        while IFS='=' read -r setting port; do
            case $port in
                *[!0-9_]*)
                    unread="$setting of inventories/${inventory##*/} is no plain number"
                    [ -n "${SLIPWAY_TOOLBOX_PORTS:-}" ] || say "$unread; to publish it, set SLIPWAY_TOOLBOX_PORTS"
                    ;;
                *_*) ports="$ports $(printf %s "$port" | tr -d _)" ;;
                *) ports="$ports $port" ;;
            esac
        done <<SETTINGS
$settings
SETTINGS
    done
    case $ports in *[!0-9\ $NL]*) fail "write SLIPWAY_TOOLBOX_PORTS as numbers, such as \"8085 8448\"" ;; esac
    for port in $ports; do
        if [ ${#port} -gt 5 ] || [ "$port" -lt 1 ] || [ "$port" -ge "$FIRST_RELAY" ]; then
            fail "the toolbox can't publish port $port: choose one from 1 to $((FIRST_RELAY - 1))"
        fi
    done
    ports=$(printf '%s\n' $ports | sed 's/^0*//' | sort -nu)
}

# Set value to that of the caller's variable. Fail if the caller has none.
read_value() {
    value=
    if is_listed "$1" "$named"; then set -- "_given_$1"; fi
    eval "[ -n \"\${$1+set}\" ] && value=\${$1}"
}

has_login() { case $1 in *@*) ;; *) return 1 ;; esac; }
# Inside, such an address would be the toolbox itself.
is_on_loopback() { case $1 in *//localhost[:/]* | *//127.* | *'//[::1]'*) ;; *) return 1 ;; esac; }
is_listed() { case " $2 " in *" $1 "*) ;; *) return 1 ;; esac; }

find_variables() {
    named=$(printf %s "${SLIPWAY_TOOLBOX_ENV:-}" | tr ',\n\t' '   ')
    # The message quotes nothing: NAME=VALUE would be a credential.
    if printf ' %s\n' "$named" | LC_ALL=C grep -Eq '[^A-Za-z0-9_ ]| [0-9]'; then
        fail "SLIPWAY_TOOLBOX_ENV takes only names of variables, such as \"AWS_ACCESS_KEY_ID KUBECONFIG\""
    fi
    admitted='' kept_out=''
    for variable in $named $PLAIN; do
        if read_value "$variable"; then admitted="$admitted $variable"; fi
    done
    for variable in $PROXIES $MIRRORS; do
        if read_value "$variable" && ! has_login "$value" && ! is_on_loopback "$value"; then
            admitted="$admitted $variable"
        fi
    done
    for variable in $PROXIES $MIRRORS SLIPWAY_KUBECONFIG SLIPWAY_KEY_PASSWORD SLIPWAY_BACKUP_KEY_FILE \
        $(awk 'BEGIN { for (name in ENVIRON) if (name ~ /^SLIPWAY_BUILD_SECRET_[A-Za-z0-9_]+$/) print name }'); do
        if read_value "$variable" && ! is_listed "$variable" "$admitted"; then kept_out="$kept_out $variable"; fi
    done
    [ -z "$kept_out" ] || say "these stay outside of the toolbox, unless SLIPWAY_TOOLBOX_ENV names them:$kept_out"
    for variable in $named; do
        ! is_listed "$variable" "HOME PATH" || fail "the toolbox has its own $variable: name only other variables"
        if ! read_value "$variable"; then
            say "SLIPWAY_TOOLBOX_ENV names a variable that is not set" # it may be a value
        elif is_unseen_path "$value"; then
            say "the toolbox gets $variable, but not the files that it names" \
                "name a single, readable file by its absolute path, or its folder in SLIPWAY_TOOLBOX_FOLDERS"
        fi
    done
}

# Tell whether a value is a folder, a list, a relative path or an unreadable file that the toolbox does not see.
is_unseen_path() {
    case $1 in
        /*) [ ! -f "$1" ] || [ ! -r "$1" ] || return 1 ;;
        \~/*) return 0 ;;
        */*) ;;
        *) return 1 ;;
    esac
    first=${1%%:*}
    [ -e "$first" ] || return 1
    [ -d "$first" ] || first=$(dirname -- "$first")
    ! is_shared "$(physical "$first")"
}

# Print name, value and size, each ended by a null byte, and then the file that the value names.
# They travel on standard input, so neither an argument list nor the engine's records have them.
print_variables() {
    for variable in $admitted; do
        read_value "$variable"
        printf '%s\000%s\000' "$variable" "$value"
        case $value in
            /*)
                if [ -f "$value" ] && [ -r "$value" ] && ! is_shared "$value"; then
                    printf '%s\000' "$(wc -c <"$value")" && cat "$value"
                    continue
                fi
                ;;
        esac
        printf '\000'
    done
}

# --- The container ----------------------------------------------------------------------------------------------------

# Print a value for --mount, which is a line of CSV.
mount_of() {
    printf '%s\n' "source=$1" "target=$2" | LC_ALL=C sed 's/"/""/g; s/.*/"&",/' | LC_ALL=C tr -d '\n'
    printf 'type=bind%s' "${3:-}"
}

# Call a command with the container's options and image.
with_options() {
    set -- "$@" --privileged --cgroupns=private --tmpfs /run:exec --shm-size 1g --hostname "$name"
    # Layers can't lie on the container's overlay, so the folders in which they appear are volumes.
    set -- "$@" --volume "$name:/root" --volume /tmp --volume /var/tmp
    set -- "$@" --env "_SLIPWAY_TOOLBOX=$project" --env "_SLIPWAY_SHARED=$shared"
    while IFS= read -r folder; do
        set -- "$@" --mount "$(mount_of "$folder" "$folder")"
    done <<FOLDERS
$shared
FOLDERS
    if [ ! -d "$project/collections/ansible_collections/slipway" ] && installed slipway/platform >/dev/null; then
        for collection in slipway/platform amazon/aws kubernetes/core; do
            folder=$(installed $collection) || continue
            target=/usr/share/ansible/collections/ansible_collections/$collection
            # ansible-galaxy replaces a collection's folder, and a mount would keep the deleted one. Its parent stays.
            case $folder in */ansible_collections/"$collection") folder=${folder%/*} target=${target%/*} ;; esac
            set -- "$@" --mount "$(mount_of "$folder" "$target" ,readonly)"
        done
    fi
    # Slipway listens on the container's 127.0.0.1, which a published port does not reach. start.py relays each.
    relay=$FIRST_RELAY relays=
    for port in $ports; do
        set -- "$@" --publish "127.0.0.1:$port:$relay"
        relays="$relays $relay:$port" relay=$((relay + 1))
    done
    "$@" --env "_SLIPWAY_RELAYS=$relays" "$image"
}

build() {
    ! engine image inspect "$image" >/dev/null 2>&1 </dev/null || return 0
    say "building the toolbox; that takes some minutes"
    set -- --tag "$image" --label "slipway.toolbox=$name" --file "$source_folder/Containerfile"
    [ -z "${SLIPWAY_TOOLBOX_BASE:-}" ] || set -- "$@" --build-arg "BASE=$SLIPWAY_TOOLBOX_BASE"
    for variable in $PROXIES; do # an image keeps none of these
        if is_listed "$variable" "$admitted"; then set -- "$@" --build-arg "$variable"; fi
    done
    log=$(engine build "$@" "$source_folder" 2>&1 </dev/null) && return
    printf '%s\n' "$log" | tail -n 20 | sed 's#//[^/@ ]*@#//#g' >&2
    fail "the toolbox could not be built (the last lines are above)" \
        "check the network, or name an image of Debian 12 that you can reach in SLIPWAY_TOOLBOX_BASE"
}

# Print "true" if the container runs, and the checksum of its options. Print nothing if there is none.
state() {
    engine container inspect --format '{{.State.Running}} {{index .Config.Labels "slipway.options"}}' "$name" \
        2>/dev/null </dev/null || :
}

# Remove the project's images, but for one.
remove_images() {
    for tag in $(engine image ls --filter "label=slipway.toolbox=$name" --format '{{.Repository}}:{{.Tag}}'); do
        case $tag in *"${1:-$NL}" | *"<none>"*) ;; *) engine image rm "$tag" >/dev/null ;; esac
    done
}

create() {
    with_options engine create --name "$name" --label "slipway.options=$options" >/dev/null </dev/null ||
        [ -n "$(state)" ] || fail "$engine_command could not create the toolbox" # or another command was quicker
}

# A mount follows a folder that is renamed. So only the inode tells that its path has another folder by now.
print_inodes() {
    while IFS= read -r folder; do
        # shellcheck disable=SC2012  # the options of stat and find differ between systems
        (cd "$folder" && ls -di .) | awk '{ print $1 }'
    done <<FOLDERS
$shared
FOLDERS
}

ensure_running() {
    version=$(cd "$source_folder" && echo "${SLIPWAY_TOOLBOX_BASE:-}" | cat - Containerfile ./*.py | checksum)
    image=$name:$version
    options=$({ with_options printf '%s\n' && print_inodes; } | checksum)
    present=$(state)
    [ "$present" != "true $options" ] || return 0
    need_engine
    if [ "${present#* }" != "$options" ]; then
        check_memory
        build
        if [ "${present% *}" = true ] && [ "$(inside busy)" = yes ]; then
            fail "the toolbox must be replaced for a new version, port or folder, but a command still runs in it" \
                "end that command, or run: ./slipway toolbox --stop"
        fi
        if [ -n "$present" ]; then
            say "replacing the toolbox for a new version, port or folder; its data stays"
            engine rm --force --volumes "$name" >/dev/null </dev/null
        fi
        create
        remove_images "$image" </dev/null 2>/dev/null || :
    fi
    mkdir -p "$project/.slipway" "$project/.slipway-backups"
    engine start "$name" >/dev/null </dev/null ||
        fail "$engine_command could not start the toolbox" \
            "if a port is taken, stop its program or the other project's toolbox, or choose another in the inventory"
    [ -z "$present" ] || say "the toolbox has started anew; to start its cluster, run: ./slipway local deploy"
}

admit() {
    print_variables | engine exec --interactive "$name" $COMMAND admit "$run_id"
}

enter() {
    case ${SLIPWAY_TOOLBOX:-yes} in
        yes) ;;
        no) fail "SLIPWAY_TOOLBOX is no: unset it to use the toolbox" ;;
        *) fail "SLIPWAY_TOOLBOX is \"$SLIPWAY_TOOLBOX\": write yes or no" ;;
    esac
    find_folders
    find_ports
    find_variables
    if [ ! -e "$record" ] || ! know_engine; then
        need_engine
        consent || exit 125
    fi
    ensure_running
    run_id=$$-$(date +%s) status=0
    admit || status=$?
    if [ "$status" = "$STALE" ]; then
        engine restart "$name" >/dev/null </dev/null
        say "the toolbox has restarted for a replaced folder; to start its cluster, run: ./slipway local deploy"
        status=0 && admit || status=$?
    fi
    [ "$status" = 0 ] || fail "the toolbox is not ready; for the cause, run: $engine_command logs $name"
    run "$@"
}

# The engine passes on no signal, and leaves a command running whose client has ended. So "finish" does both.
run() {
    folder=$(pwd -P)
    if ! is_shared "$folder"; then
        say "the toolbox does not see this folder, so the command runs in $project"
        folder=$project
    fi
    # A terminal would mix both outputs, and change their line ends.
    terminal=
    if [ -t 0 ] && [ -t 1 ] && [ -t 2 ]; then terminal=--tty; fi
    signal='' status=0
    for each in INT TERM HUP QUIT; do
        # shellcheck disable=SC2064  # the name counts now
        trap "signal=$each" $each
    done
    { command exec 3<&0; } 2>/dev/null || exec 3</dev/null
    $engine_command exec --interactive $terminal "$name" $COMMAND run "$run_id" "$folder" "$(umask)" "$@" <&3 3<&- &
    wait $! || status=$?
    [ "$status$signal" != 0 ] || exit 0
    finish
}

finish() {
    while :; do
        sent=$signal signal=
        $engine_command exec "$name" $COMMAND finish "$run_id" "${sent:-PIPE}" </dev/null &
        ended=0 && wait $! || ended=$?
        [ -n "$signal" ] || break
    done
    wait || :
    # Without a signal, the client's status counts. It is the command's, or that of an engine that has stopped.
    if [ -n "$sent" ]; then exit "$ended"; fi
    exit "$status"
}

# --- Stop and remove --------------------------------------------------------------------------------------------------

stop() {
    [ $# = 0 ] || fail "--stop takes no further word"
    need_engine
    [ -z "$(state)" ] || engine stop "$name" >/dev/null
}

remove() {
    case "$*" in "" | --confirm) ;; *) fail "--remove takes only --confirm" ;; esac
    need_engine
    if [ $# = 0 ]; then
        can_ask || fail "--remove asks first, and there is no terminal: add --confirm"
        asks "Remove the toolbox of $project, with its cluster, data, backups and keys?" || fail "nothing was removed"
    fi
    [ -z "$(state)" ] || engine rm --force --volumes "$name" >/dev/null
    if engine volume inspect "$name" >/dev/null 2>&1; then engine volume rm "$name" >/dev/null; fi
    remove_images
    remove_copies
    rm -f "$record"
    say "the toolbox is removed"
}

# project.py lists its copies. A file that is newer than the list is somebody else's.
remove_copies() (
    list=toolbox-copies.txt
    if cd "$project/.slipway" 2>/dev/null && [ -f $list ]; then
        while IFS= read -r copy; do
            case /$copy/ in //* | */../*) continue ;; esac
            if [ ! -f "./$copy" ] || [ -n "$(find "./$copy" -newer toolbox-copies.txt)" ]; then continue; fi
            case $(physical "$(dirname "./$copy")")/ in "$(pwd -P)"/*) rm -f "./$copy" ;; esac
            rmdir -p "$(dirname "./$copy")" 2>/dev/null || :
        done <$list
        rm -f $list
    fi
    for folder in .slipway .slipway-backups; do
        rmdir "$project/$folder" 2>/dev/null || :
    done
)

main "$@"
