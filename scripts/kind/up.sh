#!/bin/sh
# Makes the kind cluster of kind-config.yaml, with our image and the operator in it. Needs Docker, kind and kubectl, and
# nothing else: the image is built inside Docker. A second call brings the image and the operator up to date.
# KIND_CLUSTER names the cluster, and KIND_NODE_IMAGE chooses the node image of a new one.
set -eu
cd "$(dirname -- "$0")/../.."
cluster=${KIND_CLUSTER:-etcd-ts}

kube() { kubectl --context "kind-$cluster" "$@"; }

for tool in docker kind kubectl; do
  command -v "$tool" >/dev/null || { echo "kind:up needs $tool" >&2; exit 1; }
done
docker info >/dev/null || { echo "kind:up needs a running Docker daemon" >&2; exit 1; }

# One image under two names: its release, and its etcd version for clusters that pin that tag.
operator=$(sed -n 's/^ *image: //p' manifests/operator.yaml | head -n 1)
members=${operator%:*}:v$(sed -n "s/^  version: '\(.*\)',\$/\1/p" operator/api/defaults.ts)
# kind imports an image with all that its index lists, and has no use for attestations.
BUILDX_NO_DEFAULT_ATTESTATIONS=1 docker build --tag "$operator" --tag "$members" .

if kind get clusters | grep -qxF "$cluster"; then
  # The context may have been deleted since, or be in another kubeconfig.
  kind export kubeconfig --name "$cluster"
else
  kind create cluster --name "$cluster" --config kind-config.yaml --wait 120s ${KIND_NODE_IMAGE:+--image "$KIND_NODE_IMAGE"}
fi
kind load docker-image --name "$cluster" "$operator" "$members"

running=$(kube -n etcd-ts-system get deployment etcd-ts-operator --ignore-not-found -o name)
# What was edited by hand since the last call is set back, and does not end this one with a conflict.
kube apply --server-side --force-conflicts -f manifests/crds -f manifests/operator.yaml
# The tag stays the same when the image changes.
[ -z "$running" ] || kube -n etcd-ts-system rollout restart deployment/etcd-ts-operator
kube -n etcd-ts-system rollout status deployment/etcd-ts-operator --timeout=120s
echo "ready. Take the tour with \"npm run kind:test\", or create a cluster:"
echo "  kubectl --context kind-$cluster apply -f manifests/samples/three-members.yaml"
