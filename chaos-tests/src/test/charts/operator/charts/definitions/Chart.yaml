apiVersion: v2
name: definitions
description: CRDs that Helm neither annotates nor lists in the release's record.
version: 1.0.0
