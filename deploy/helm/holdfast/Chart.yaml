apiVersion: v2
name: holdfast
description: A self-hosted alternative to Google Drive that replicates your files across your own servers
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.27.0-0"
keywords: [files, storage, s3, webdav]
