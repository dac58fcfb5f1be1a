# The volume to which all pods write backups; backup-patch.yaml mounts it. Its storage class must offer ReadWriteMany.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: huck-backups}
spec:
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 50Gi}}
