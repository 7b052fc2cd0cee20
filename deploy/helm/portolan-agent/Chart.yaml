apiVersion: v2
name: portolan-agent
description: Portolan's agent and access rules in a member cluster, as `portolan join` installs them
type: application
# Both versions are generated from the root pom; see CONTRIBUTING.md.
version: 0.1.0
appVersion: 0.1.0
keywords: [multi-cluster, federation]
