# All that the control nodes may do in Vault. See docs/guides/vault.md.
path "transit/encrypt/portolan" { capabilities = ["update"] }
path "transit/decrypt/portolan" { capabilities = ["update"] }
path "secret/data/portolan/members/*" { capabilities = ["read"] }
