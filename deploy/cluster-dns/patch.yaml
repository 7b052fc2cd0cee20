# Replaces CoreDNS with Portolan's resolver in kubeadm's Deployment; see docs/guides/cluster-dns.md.
#   kubectl -n kube-system patch deployment coredns --patch-file deploy/cluster-dns/patch.yaml
# The Corefile, arguments, probes, capabilities, read-only root and the limit of 170 MiB stay as they are.
spec:
  template:
    spec:
      securityContext:
        # CoreDNS binds port 53 by a file capability, which the Java launcher cannot have.
        sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: "53"}]
      containers:
        - name: coredns
          image: localhost/portolan:0.1.0
          command:
            - /opt/java/bin/java
            - "@/opt/portolan/jvm/dns.options"
            # Keep the memory limit at least 110 MiB above the heap.
            - -Xmx56m
            # Classes are mapped from the image, at a fixed address. The kernel can then reclaim their pages.
            - -XX:AOTCache=/opt/portolan/portolan-dns.aot
            - -XX:AOTMode=on
            - -XX:+UnlockDiagnosticVMOptions
            - -XX:ArchiveRelocationMode=0
            - -jar
            - /opt/portolan/portolan.jar
            - dns
