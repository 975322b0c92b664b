#!/bin/sh
# Starts pgBackRest with the credentials of EKS Pod Identity, which it can't fetch itself before version 2.58.
# The request is written by hand, because wget would have the pod's token among its arguments.
if [ "${PGBACKREST_REPO1_TYPE-}" = s3 ] && [ -z "${PGBACKREST_REPO1_S3_KEY-}" ] && [ -n "${AWS_CONTAINER_CREDENTIALS_FULL_URI-}" ]; then
    agent=${AWS_CONTAINER_CREDENTIALS_FULL_URI#http://} port=80
    path=/${agent#*/} agent=${agent%%/*}
    case ${agent##*]} in *:*) port=${agent##*:} ;; esac
    IFS= read -r token <"$AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"
    request=$(printf 'GET %s HTTP/1.0\r\nHost: %s\r\nAuthorization: %s\r\n\r' "$path" "$agent" "$token")
    host=${agent%":$port"}
    host=${host#[}
    # With a program, nc keeps the connection open in both directions; the agent cancels a request whose client has closed its side.
    # The descriptor 3 is opened below timeout, whose watcher would keep it open for all 30 seconds.
    # shellcheck disable=SC2016
    answer=$(REQUEST=$request busybox timeout 30 sh -c 'exec busybox nc "$@" 3>&1' nc \
        "${host%]}" "$port" -e sh -c 'printf "%s\n" "$REQUEST"; exec busybox cat >&3')
    field() { printf '%s\n' "$answer" | busybox sed -n "s/.*\"$1\": *\"\([^\"]*\)\".*/\1/p"; }
    PGBACKREST_REPO1_S3_KEY=$(field AccessKeyId) PGBACKREST_REPO1_S3_KEY_SECRET=$(field SecretAccessKey) PGBACKREST_REPO1_S3_TOKEN=$(field Token)
    if [ -z "$PGBACKREST_REPO1_S3_KEY" ]; then
        echo "ERROR: the agent of Pod Identity at $agent gave no credentials: $(printf '%s\n' "${answer:-no answer}" | busybox head -n 1)" >&2
        exit 1
    fi
    export PGBACKREST_REPO1_S3_KEY PGBACKREST_REPO1_S3_KEY_SECRET PGBACKREST_REPO1_S3_TOKEN
fi
exec /usr/bin/pgbackrest "$@"
