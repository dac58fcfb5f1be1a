#!/usr/bin/env bash
# Runs a control plane with five machines in three zones, with its files in the working directory. ControlPlane starts this script in
# new network and mount namespaces. The pods' networks connect to the bridge.
set -euo pipefail
mount -t tmpfs none /run
ip link set lo up
ip link add pods address 02:00:00:00:00:01 type bridge
ip address add 10.77.0.1/24 dev pods
ip link set pods up
echo '127.0.0.1 localhost' >hosts
mount --bind hosts /etc/hosts

openssl genrsa -out accounts.key 2048
echo 'test-token,admin,1,system:masters' >tokens
etcd --data-dir etcd --unsafe-no-fsync >etcd.log 2>&1 &
kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 10.77.0.1 --endpoint-reconciler-type none --cert-dir certs \
  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key --service-account-issuer https://localhost \
  --token-auth-file tokens --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/24 \
  --feature-gates PodTopologyLabelsAdmission=true >apiserver.log 2>&1 &
kubectl config set-cluster test --server https://10.77.0.1:6443 --certificate-authority certs/apiserver.crt
kubectl config set-credentials admin --token test-token
kubectl config set-context test --cluster test --user admin
kubectl config use-context test
until kubectl get --raw /readyz; do sleep 1; done
kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false --root-ca-file certs/apiserver.crt \
  --controllers statefulset,job,disruption,serviceaccount,persistentvolume-binder,pvc-protection,garbagecollector >controllers.log 2>&1 &
kube-scheduler --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false >scheduler.log 2>&1 &

{
  for i in {0..4}; do
    cat <<END
---
apiVersion: v1
kind: Node
metadata: {name: m$i, labels: {kubernetes.io/hostname: m$i, topology.kubernetes.io/zone: zone-$((i % 3))}}
status: {capacity: {cpu: "2", memory: 8Gi, pods: "100"}, conditions: [{type: Ready, status: "True"}]}
END
  done
  for i in {1..20}; do
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$i}
spec: {capacity: {storage: 10Gi}, accessModes: [ReadWriteOnce, ReadWriteMany], hostPath: {path: /unused}}
END
  done
  cat <<END
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 10Gi}}}
END
} | kubectl create -f -
kubectl taint nodes --all node.kubernetes.io/not-ready-
until kubectl get serviceaccount default; do sleep 1; done
touch ready
wait
