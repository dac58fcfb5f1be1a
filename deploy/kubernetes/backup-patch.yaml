# A patch for the StatefulSet in huck.yaml, which turns on backups to the volume in backup-claim.yaml.
spec:
  template:
    spec:
      containers:
        - name: huck
          env: [{name: HUCK_BACKUP_DIR, value: /backups}]
          volumeMounts: [{name: backups, mountPath: /backups}]
      volumes: [{name: backups, persistentVolumeClaim: {claimName: huck-backups}}]
