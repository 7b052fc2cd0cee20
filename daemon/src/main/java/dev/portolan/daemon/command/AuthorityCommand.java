package dev.portolan.daemon.command;

import dev.portolan.api.security.AuthorityFiles;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.command.ChangeTracker;
import dev.portolan.cli.command.ControlAccessOptions;
import dev.portolan.cli.command.OutputOptions;
import dev.portolan.cli.join.Authorities;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.model.net.Authority;
import dev.portolan.model.resource.MessageText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** {@code portolan authority}: rotates the keys of the three certificate authorities. */
@Command(
        name = "authority",
        description =
                "Rotates the certificate authorities of the control cluster, the volume agents and"
                        + " the gateways.")
public final class AuthorityCommand {
    private static final String COPY =
            "Unless all nodes share this directory, copy ca.key and ca.crt to the others. No node"
                    + " needs a restart.";

    @Mixin private OutputOptions output;
    @Mixin private ControlAccessOptions server;

    /** The authority that a command changes. */
    static final class Target {
        @Parameters(paramLabel = "NAME", description = "control, volumes or gateways.")
        private String name = "";

        @Option(
                names = "--pki",
                paramLabel = "DIR",
                description = "For control: the directory api.pki, or a copy of it.")
        private Optional<Path> pki = Optional.empty();

        @Mixin private ChangeTracker change;

        /** Returns empty for the control cluster's. */
        Optional<MemberAuthority> inStore() {
            Optional<MemberAuthority> kind =
                    Stream.of(MemberAuthority.values())
                            .filter(known -> known.toString().equals(name))
                            .findFirst();
            if (kind.isEmpty() && !name.equals(Authorities.CONTROL)) {
                throw new ClientException(
                        "there is no authority " + name + "; name control, volumes or gateways");
            }
            if (kind.isPresent() == pki.isPresent()) {
                throw new ClientException(
                        kind.isPresent()
                                ? "--pki is only for the authority control"
                                : "the control cluster's authority is in the directory api.pki;"
                                        + " name it with --pki DIR");
            }
            return kind;
        }
    }

    @Command(
            name = "rotate",
            description =
                    "Gives an authority a new key. The old one stays trusted until the overlap"
                            + " ends.")
    void rotate(
            @Mixin Target target,
            @Option(
                            names = "--force",
                            description =
                                    "For control: does not ask the cluster whether DIR is current,"
                                            + " and accepts that clients may need the new ca.crt at"
                                            + " once.")
                    boolean force) {
        Authority next =
                update(
                        target,
                        authority -> {
                            if (authority.trusted(Instant.now()).size() > 1) {
                                throw new ClientException(
                                        "the last rotation of "
                                                + target.name
                                                + " is still in its overlap; see `portolan"
                                                + " authority status`, and run `portolan authority"
                                                + " end-overlap` first");
                            }
                            if (!force && authority.signer().leaf().getBasicConstraints() == 0) {
                                throw new ClientException(
                                        "this authority may not certify a successor (pathlen:0), so"
                                            + " kubectl would fail until it has the new ca.crt; to"
                                            + " accept that, add --force");
                            }
                            if (!force && target.pki.isPresent()) {
                                requireInUse(target.pki.get(), authority);
                            }
                            return authority.renewIfDue(Instant.now()).rotate(Instant.now());
                        });
        print(
                target,
                next,
                target.pki.isPresent()
                        ? COPY
                                + "\n"
                                + "Hand out the new ca.crt, client certificates and ServiceAccount"
                                + " tokens, and then run `portolan authority end-overlap control"
                                + " --pki DIR`."
                        : "The overlap ends by itself, ten minutes after every member has its new"
                                + " certificate.");
    }

    @Command(
            name = "end-overlap",
            description = "Stops trusting an authority's old key, and all that it has signed.")
    void endOverlap(
            @Mixin Target target,
            @Option(
                            names = "--force",
                            description =
                                    "Does not wait for nodes and members, as after a leak. They are"
                                            + " refused until they have caught up.")
                    boolean force) {
        Authority next =
                update(
                        target,
                        authority -> {
                            if (authority.link().isEmpty()) {
                                throw new ClientException(
                                        target.name
                                                + " has never been rotated; run `portolan authority"
                                                + " rotate` first");
                            }
                            List<String> waiting =
                                    force ? List.of() : waitingFor(target, authority);
                            if (!waiting.isEmpty()) {
                                throw new ClientException(
                                        "the old key is still used by "
                                                + MessageText.list(waiting)
                                                + "; wait, or after a leak add --force");
                            }
                            return authority.endOverlap();
                        });
        print(
                target,
                next,
                target.pki.isPresent()
                        ? "A node trusts the old key until it has these files. " + COPY
                        : "The old key is no longer trusted.");
    }

    @Command(
            name = "status",
            description =
                    "Shows each authority's generation, expiry and overlap. Exits with 1 while a"
                            + " node or member lags.")
    int status() {
        try (var control = server.connect()) {
            List<Authorities.Status> all = new Authorities(new MemberRegistry(control)).list();
            output.print(
                    Map.of("authorities", all),
                    ExplainReport.table(
                            all.stream()
                                    .map(status -> List.of(status.name(), status.describe()))
                                    .toList()));
            return all.stream().allMatch(status -> status.waitingFor().isEmpty()) ? 0 : 1;
        }
    }

    private void requireInUse(Path directory, Authority authority) {
        try (var control = server.connect()) {
            List<String> others =
                    new Authorities(new MemberRegistry(control))
                            .nodesNotUsing(authority.signer().leaf());
            if (!others.isEmpty()) {
                throw new ClientException(
                        directory
                                + " does not hold the key that "
                                + MessageText.list(others)
                                + " uses; name the current api.pki of this federation");
            }
        }
    }

    private List<String> waitingFor(Target target, Authority authority) {
        try (var control = server.connect()) {
            var authorities = new Authorities(new MemberRegistry(control));
            return target.inStore()
                    .map(kind -> authorities.waitingFor(kind, authority))
                    .orElseGet(() -> authorities.waitingFor(authority.signer().leaf()));
        }
    }

    private Authority update(Target target, UnaryOperator<Authority> change) {
        Optional<MemberAuthority> kind = target.inStore();
        if (kind.isPresent()) {
            try (var control = server.connect()) {
                return new Authorities(new MemberRegistry(control))
                        .update(
                                kind.get(),
                                authority -> {
                                    Authority next = change.apply(authority);
                                    target.change.begin("run `portolan authority status`");
                                    return next;
                                });
            }
        }
        var files = new AuthorityFiles(target.pki.orElseThrow());
        Authority next = change.apply(files.read());
        files.write(next);
        return next;
    }

    private void print(Target target, Authority authority, String advice) {
        output.print(
                Map.of(
                        "name",
                        target.name,
                        "generation",
                        authority.generation(),
                        "overlap",
                        authority.previous().isPresent()),
                target.name + " is at generation " + authority.generation() + ".\n" + advice);
    }
}
