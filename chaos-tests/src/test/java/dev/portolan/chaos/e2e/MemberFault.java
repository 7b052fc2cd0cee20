package dev.portolan.chaos.e2e;

/** The ways in which the recovery tests take a member away. */
enum MemberFault {
    POWER_CUT,
    PARTITION,
    PARTITION_WITHOUT_API_SERVER,
    PARTITION_WITHOUT_AGENTS;

    void inject(LabFederation federation, String member) {
        if (this == POWER_CUT) {
            federation.lab("stop", member);
            return;
        }
        federation.lab("cut", member);
        if (this != PARTITION) {
            federation.lab(
                    "kill", member, this == PARTITION_WITHOUT_AGENTS ? "agents" : "apiserver");
        }
    }

    void repair(LabFederation federation, String member) {
        if (this == POWER_CUT) {
            federation.lab("start", member);
        } else {
            federation.lab("revive", member);
            federation.lab("heal", member);
        }
        federation
                .control()
                .run("wait", "--for=condition=Ready", "membercluster/" + member, "--timeout=180s");
    }
}
