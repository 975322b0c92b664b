# Keep packets for the cluster's addresses from leaving the machine, where a stranger could answer them.
# The argument is kubeadm's configuration.
set -eu
configuration=$1

subnet() {
  sed -n "s/^ *$1: *//p" "$configuration" | head -n 1
}
service_subnet=$(subnet serviceSubnet)
pod_subnet=$(subnet podSubnet)

# Refuse the Services that kube-proxy does not translate, such as all of them just after a start of the node.
# The translation comes first (priority -100), so it is unaffected.
nft --file - <<END
table ip slipway-services
delete table ip slipway-services
table ip slipway-services {
  chain output { type filter hook output priority 10; ip daddr $service_subnet reject; }
  chain forward { type filter hook forward priority 10; ip daddr $service_subnet reject; }
}
END

# Refuse the pods that have no route, such as a deleted pod that kube-proxy still lists.
# The routes to live pods and to other nodes are more specific, or have a lower metric.
ip route replace unreachable "$pod_subnet" metric 4096
