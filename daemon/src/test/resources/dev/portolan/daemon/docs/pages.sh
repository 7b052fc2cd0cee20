# Runs the shell blocks of one page, after it has prepared what the page expects the reader to have. PageCommandsIT starts it:
#   bash pages.sh PAGE COMMANDS
# All pages share one federation, and run in the order of their paths. A page's `afterwards` undoes what would disturb later ones.
# kubectl reads a manifest that begins with a brace as JSON, so those here begin with a comment.
# HOME is the page's own directory, and has the links `deploy` and `pki`. KUBECONFIG has a context for each member.
# Each member's own kubeconfig is $MEMBERS/NAME.
set -eu -o pipefail
page="$1" commands="$2" afterwards=:

replace() { # TEXT REPLACEMENT
    commands="${commands//"$1"/"$2"}"
}

# Repeats a command until it succeeds, where a page tells the reader to wait.
eventually() {
    until "$@"; do sleep 0.2; done
}

use_namespace() { # NAME
    kubectl create namespace "$1"
    kubectl config set-context --current --namespace "$1"
}

place_all_in() { # NAMESPACE MEMBER
    kubectl apply -f - <<<"# YAML
        {apiVersion: portolan.dev/v1alpha1, kind: PlacementPolicy, metadata: {name: all, namespace: $1},
        spec: {resourceSelectors: [{namespace: $1}], clusterAffinity: {clusterNames: [$2]}}}"
}

stateful_set() { # NAME
    kubectl apply -f - <<<"# YAML
        {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: $1}, spec: {selector: {matchLabels: {app: $1}},
        template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: main, image: 'busybox:1'}]}}}}"
}

shop() {
    kubectl apply -f deploy/examples/web.yaml
    kubectl -n shop rollout status deployment/web
}

# Gives the page the protected PostgreSQL of the examples, which all such pages share, and sets $primary.
postgres() {
    if ! kubectl get namespace database; then
        kubectl create namespace database
        sed 's/division: Pack}/&\n  clusterAffinity: {clusterNames: [gcp-london, azure-virginia]}/' deploy/examples/postgres.yaml | kubectl -n database apply -f -
        kubectl -n database apply -f deploy/examples/postgres-protection.yaml
    fi
    await_protection
    primary="$(kubectl -n database get protectedapplication/postgres -o 'jsonpath={.status.primary}')"
    replace '-n shop' '-n database'
}

await_protection() {
    kubectl -n database wait protectedapplication/postgres --for='jsonpath={.status.phase}=Protected'
}

caches_crd() {
    echo '# YAML
        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: caches.example.com},
        spec: {group: example.com, scope: Namespaced, names: {kind: Cache, plural: caches},
        versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}'
}

# Sends the page's commands to a member, for example as the cluster that hosts Portolan.
run_in() { # MEMBER
    KUBECONFIG="$MEMBERS/$1"
}

replace /var/lib/portolan "$HOME"
case "$page" in
    config/README.md) ln -s deploy/config/portolan.yaml . ;;
    */runbooks/*)
        [[ "$commands" != *NAMESPACE* && "$commands" != *'portolan dr'* ]] || postgres
        case "$page" in
            *AgentDown.md) run_in alpha ;;
            *BackupLocationFailing.md)
                sed '/^---/,$d' deploy/examples/backup-location.yaml | kubectl apply -f -
                replace NAME offsite
                afterwards='kubectl delete backuplocation offsite'
                ;;
            *ReplicasUnplaced.md) shop; replace NAMESPACE shop; replace NAME web ;;
        esac
        replace 'placement NAME' 'placement postgres-statefulset'
        replace NAMESPACE database
        replace NAME postgres
        replace POLICY ten-seconds
        replace MEMBER "${primary:-alpha}"
        ;;
    */concepts/propagation.md) afterwards='kubectl annotate memberclusters --all portolan.dev/adopt-' ;;
    */admission.md)
        kubectl create -f - <<<'# YAML
        {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: broken}}'
        replace NAME broken
        afterwards='kubectl delete -f deploy/examples/admission/no-latest-tag.yaml'
        ;;
    */adopt.md)
        kubectl --context alpha create namespace legacy
        kubectl --context alpha -n legacy create deployment web --image=busybox:1
        ln -s "$MEMBERS/alpha" alpha.kubeconfig
        replace shop legacy
        ;;
    */agent-chart.md)
        kubectl delete membercluster edge
        ln -s "$MEMBERS/edge" edge.conf
        afterwards='kubectl delete membercluster edge'
        ;;
    */api-conventions.md) shop ;;
    */autoscaling.md) use_namespace autoscaling ;;
    */backup.md)
        mkdir raft
        echo "{node: {dataDir: $HOME/restored}, api: {pki: $HOME/pki}}" >portolan.yaml
        ln -s monday.portolan last.portolan
        replace /etc/portolan "$HOME"
        replace /backup "$HOME"
        ;;
    */cluster-dns.md)
        run_in edge
        kubectl -n kube-system create configmap coredns --from-literal=Corefile=$'.:53 {\n  forward . 192.0.2.1\n}\n'
        ;;
    */console.md) replace factory-3 alpha ;;
    */custom-resources.md) caches_crd >caches.yaml ;;
    */custom-kinds.md) caches_crd | kubectl apply -f - ;;
    */defaults-and-validation.md)
        echo '# YAML
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
            spec: {containers: [{name: web, image: "busybox:1", volumeMounts: [{name: data, mountPath: /data}]}]}}}}' >web.yaml
        ;;
    */disaster-recovery.md)
        replace shop protected
        afterwards='kubectl delete namespace protected --wait=false'
        ;;
    */disruption-budgets.md) use_namespace budgets ;;
    */dns.md) echo $'.:53 {\n  forward . 192.0.2.1\n}' >Corefile ;;
    */drills.md) postgres ;;
    */engines.md) replace '~/portolan/admin.kubeconfig' "$HOME/admin.kubeconfig" ;;
    */failing-over.md)
        postgres
        replace '--from MEMBER' "--from $primary"
        replace '--to MEMBER' "--to $([[ "$primary" == gcp-london ]] && echo azure-virginia || echo gcp-london) --yes"
        replace 'portolan dr failback' 'await_protection; portolan dr failback --yes'
        ;;
    */gitops.md)
        kubectl create namespace charts
        kubectl -n charts create rolebinding web --clusterrole=view --user=web
        place_all_in charts alpha
        mkdir -p chart/templates
        echo '{apiVersion: v2, name: shop, version: 1.0.0}' >chart/Chart.yaml
        kubectl create deployment web --image=busybox:1 --dry-run=client -o yaml >chart/templates/web.yaml
        replace shop charts
        ;;
    */helm-upgrade.md)
        run_in edge
        kubectl create namespace portolan
        kubectl -n portolan create secret generic portolan-pki
        replace '~/federation/pki' pki/
        ;;
    */karmada.md) replace MEMBER alpha ;;
    */kubefed.md)
        kubectl delete namespace shop --ignore-not-found
        mkdir manifests
        sed 's/cluster1/alpha/g; s/cluster2/gcp-london/g' deploy/examples/kubefed.yaml >manifests/shop.yaml
        replace deploy/examples/kubefed.yaml manifests/shop.yaml
        afterwards='kubectl delete namespace shop'
        ;;
    */member-clusters.md) mkdir -p .kube && ln -s "$MEMBERS/frankfurt" .kube/frankfurt ;;
    */monitoring.md)
        kubectl --context alpha create namespace monitoring
        kubectl --context alpha -n portolan-system create deployment portolan-agent --image=busybox:1
        replace 'kubectl ' 'kubectl --context alpha '
        ;;
    */overrides.md) portolan() { command portolan "$@" || (($? == 1)); } ;; # `diff` finds a change
    */guides/placement.md)
        shop
        use_namespace latency
        place_all_in latency 'aws-frankfurt, gcp-london'
        kubectl create deployment counter --image=busybox:1
        kubectl rollout status deployment/counter
        kubectl get placementpolicy all -o yaml >new-policy.yaml
        ;;
    */pods-and-logs.md)
        kubectl --context alpha create clusterrole portolan:kubelet-metrics --verb=get --resource=nodes/proxy
        replace 'kubectl delete clusterrole' 'kubectl --context alpha delete clusterrole'
        ;;
    */production.md)
        run_in alpha
        mkdir etcd-client && cat pki/ca.crt >etcd-client/ca.crt
        replace '~/federation/admin.kubeconfig' admin.kubeconfig
        ;;
    */propagation-controls.md) use_namespace controls ;;
    */rebuilding.md)
        mkdir -p rescue/pki
        cat pki/ca.crt >rescue/pki/ca.crt
        echo token >rescue/pki/admin.token
        ;;
    */restoring.md)
        postgres
        replace 2026-03-01T03:00:00Z "$(TZ=UTC printf '%(%FT%TZ)T') --yes"
        replace MEMBER_KUBECONFIG "$MEMBERS/$primary"
        ;;
    */rollbacks-and-deletion.md)
        use_namespace rollbacks
        stateful_set db
        kubectl create deployment web --image=busybox:1
        for version in 2 3; do kubectl set image deployment/web "busybox=busybox:$version"; done
        ;;
    */security.md)
        shop
        replace 'portolan encryption remove-key' 'eventually portolan encryption remove-key'
        replace 'portolan encryption status' 'eventually portolan encryption status'
        replace 1234567890 "$(sed -n 's/.*"primaryKeyId": *\([0-9]*\).*/\1/p' pki/secrets.keyset)"
        ;;
    */service-meshes.md) afterwards="kubectl patch membercluster alpha --type=merge -p 'spec: {serviceMesh: null}'" ;;
    */staged-rollouts.md)
        sed 's/division: Even}/&\n  clusterAffinity: {clusterNames: [alpha, gcp-london]}/' deploy/examples/staged-rollout.yaml >example.yaml
        replace deploy/examples/staged-rollout.yaml example.yaml
        ;;
    */tenants.md) replace shop team ;;
esac

set -x
eval "$commands"
eval "$afterwards"
