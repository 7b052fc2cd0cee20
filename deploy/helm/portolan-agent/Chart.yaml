apiVersion: v2
name: portolan-agent
description: Portolan's agent and access rules in a member cluster, as `portolan join` installs them
type: application
version: 0.1.0
appVersion: 0.1.0
keywords: [multi-cluster, federation]
