package dev.portolan.chaos.rules;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLConnection;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Enforces the module dependencies and purity rules of docs/architecture.md on the compiled main
 * classes of all modules.
 */
@Tag("slow")
class ArchitectureTest {
    /** Kubernetes terms that are exempt from the ban on vague type names. */
    private static final Set<String> KUBERNETES_TERMS = Set.of("FieldManager");

    private static final Set<String> ADDRESS_METHODS_WITHOUT_LOOKUP =
            Set.of("ofLiteral", "getAddress");

    /**
     * The modules that each inner module may depend on, besides {@code interpreters}. Outer modules
     * may depend on any module.
     */
    private static final Map<String, Set<String>> ALLOWED_DEPENDENCIES =
            Map.ofEntries(
                    Map.entry("interpreters", Set.of()),
                    Map.entry("model", Set.of()),
                    Map.entry("grpc", Set.of()),
                    Map.entry("controller", Set.of("model")),
                    Map.entry("scheduler", Set.of("model", "controller")),
                    Map.entry("discovery", Set.of("model")),
                    Map.entry("dns", Set.of("model", "controller", "discovery")),
                    Map.entry("replication", Set.of("model", "controller", "members")),
                    Map.entry("propagation", Set.of("model", "controller", "members")),
                    Map.entry("autoscaling", Set.of("model", "controller")),
                    Map.entry("integrations", Set.of("model", "controller", "api")),
                    Map.entry("xds", Set.of("model", "controller", "api", "propagation")),
                    Map.entry("compat", Set.of("model", "controller", "api")),
                    Map.entry(
                            "cli",
                            Set.of(
                                    "model",
                                    "grpc",
                                    "api",
                                    "discovery",
                                    "members",
                                    "propagation",
                                    "compat")),
                    Map.entry("control", Set.of("model")),
                    Map.entry("members", Set.of("model", "controller", "discovery")),
                    Map.entry("api", Set.of("model", "controller", "grpc")),
                    Map.entry(
                            "telemetry",
                            Set.of(
                                    "model",
                                    "controller",
                                    "api",
                                    "config",
                                    "control",
                                    "dns",
                                    "members",
                                    "propagation")),
                    Map.entry("config", Set.of("model")),
                    Map.entry("simulator", Set.of("model", "api", "control")),
                    Map.entry(
                            "daemon",
                            Set.of(
                                    "model",
                                    "controller",
                                    "scheduler",
                                    "discovery",
                                    "dns",
                                    "replication",
                                    "control",
                                    "members",
                                    "propagation",
                                    "autoscaling",
                                    "telemetry",
                                    "xds",
                                    "integrations",
                                    "compat",
                                    "cli",
                                    "grpc",
                                    "api",
                                    "config",
                                    "demo")),
                    Map.entry(
                            "demo",
                            Set.of(
                                    "model",
                                    "api",
                                    "config",
                                    "control",
                                    "members",
                                    "replication",
                                    "simulator",
                                    "cli",
                                    "grpc")));

    private static final Set<String> OUTER_MODULES = Set.of("chaos", "benchmarks", "deploy");

    /** Packages generated by protoc and JMH, which are exempt from the naming rules. */
    private static final Pattern GENERATED =
            Pattern.compile("dev\\.portolan\\.(grpc\\..*|.*\\.dnstap\\.proto|.*jmh_generated.*)");

    /**
     * The only classes of the scheduler that may use threads or logs, with their nested classes.
     */
    private static final Pattern LOOP_DRIVERS =
            Pattern.compile(
                    "dev\\.portolan\\.scheduler\\.loop\\."
                            + "(SchedulingLoopDriver|SchedulingEffectRunner"
                            + "|rebalancing\\.RebalanceController)(\\$.*)?");

    /** Locations that the rules ignore: test classes and test fixture jars. */
    private static final Pattern TESTS = Pattern.compile(".*(/test-classes/|-tests\\.jar).*");

    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption((Location location) -> !location.matches(TESTS))
                    .importPackages("dev.portolan");

    static Set<String> innerModules() {
        return new TreeSet<>(ALLOWED_DEPENDENCIES.keySet());
    }

    @ParameterizedTest
    @MethodSource("innerModules")
    void everyModuleIsOnTheClassPath(String module) {
        assertThat(CLASSES.stream().filter(resideInAPackage(packagesOf(module))))
                .as("classes of %s on the class path", module)
                .isNotEmpty();
    }

    /** Vert.x, which fabric8 uses too, and {@code java.net.http} are enough. */
    @Test
    void noClassUsesAThirdHttpClient() {
        noClasses()
                .should()
                .accessClassesThat()
                .areAssignableTo(URLConnection.class)
                .check(CLASSES);
    }

    @Test
    void everyClassBelongsToAModule() {
        Set<String> known = new TreeSet<>(ALLOWED_DEPENDENCIES.keySet());
        known.addAll(OUTER_MODULES);
        Set<String> found =
                CLASSES.stream()
                        .map(type -> type.getPackageName().split("\\."))
                        .map(parts -> parts.length > 2 ? parts[2] : "")
                        .collect(Collectors.toCollection(TreeSet::new));
        assertThat(found).isSubsetOf(known);
    }

    @ParameterizedTest
    @MethodSource("innerModules")
    void moduleHasOnlyAllowedDependencies(String module) {
        Set<String> allowed = ALLOWED_DEPENDENCIES.getOrDefault(module, Set.of());
        String[] forbidden =
                Stream.concat(ALLOWED_DEPENDENCIES.keySet().stream(), OUTER_MODULES.stream())
                        .filter(other ->
                                !other.equals(module)
                                        && !allowed.contains(other)
                                        && !other.equals("interpreters"))
                        .map(ArchitectureTest::packagesOf)
                        .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage(packagesOf(module))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(forbidden)
                .because(module + " may depend only on " + new TreeSet<>(allowed))
                .check(CLASSES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"scheduler", "discovery"})
    void pureModulesUseNoDiskNetworkThreadOrClock(String module) {
        noClasses()
                .that(pureClassesOf(module))
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(
                                        "java.io..",
                                        "java.net..",
                                        "java.nio.file..",
                                        "java.nio.channels..",
                                        "org.slf4j..")
                                .or(are(Thread.class, Clock.class))
                                // InetAddress is allowed as a value. The next rule bans its lookup
                                // methods.
                                .and(not(are(InetAddress.class))))
                .because("decision logic must be a pure function")
                .check(CLASSES);
        noClasses()
                .that(pureClassesOf(module))
                .should()
                .callMethodWhere(
                        describe(
                                "an address is looked up",
                                call ->
                                        call.getTargetOwner().isEquivalentTo(InetAddress.class)
                                                && !ADDRESS_METHODS_WITHOUT_LOOKUP.contains(
                                                        call.getName())))
                .because("decision logic must not use the network")
                .check(CLASSES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"scheduler", "discovery"})
    void pureModulesGetTimeAndRandomnessAsArguments(String module) {
        noClasses()
                .that(pureClassesOf(module))
                .should()
                .callCodeUnitWhere(
                        calls(System.class, "currentTimeMillis", "nanoTime", "getenv")
                                .or(calls(Math.class, "random"))
                                .or(calls(ThreadLocalRandom.class, "current")))
                .because("the same input must give the same plan")
                .check(CLASSES);
    }

    /** The command line acts with its user's own credentials, and is no control loop. */
    @Test
    void onlyTheRemovalGateDeletesInMembersOrWritesCopies() {
        noClasses()
                .that()
                .doNotHaveSimpleName("RemovalGate")
                .and()
                .doNotHaveSimpleName("MemberConnection")
                .and()
                .resideOutsideOfPackage(packagesOf("cli"))
                .should()
                .accessTargetWhere(
                        describe(
                                "an object in a member is deleted, or a copy is applied",
                                access ->
                                        access.getTargetOwner()
                                                        .getSimpleName()
                                                        .equals("MemberConnection")
                                                && (access.getName().startsWith("delete")
                                                        || access.getTarget()
                                                                .getFullName()
                                                                .matches(
                                                                        ".*\\.apply\\(.*Optional.*"))))
                .because("every removal needs a recorded cause")
                .check(CLASSES);
    }

    @Test
    void noControlLoopSendsRequestsOfItsOwnToMembers() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        packagesOf("propagation"),
                        packagesOf("replication.controller"),
                        packagesOf("replication.view"))
                .or()
                .implement("dev.portolan.controller.Reconciler")
                .and()
                .doNotHaveSimpleName("TemplateDryRun")
                .and()
                .doNotHaveSimpleName("TokenRenewal")
                .should()
                .accessTargetWhere(
                        describe(
                                "a raw request is sent",
                                access ->
                                        access.getTargetOwner()
                                                        .getPackageName()
                                                        .startsWith("io.fabric8")
                                                || (Set.of("MemberApi", "MemberLink")
                                                                .contains(
                                                                        access.getTargetOwner()
                                                                                .getSimpleName())
                                                        && access.getName().startsWith("send"))))
                .because(
                        "it would bypass the RemovalGate; a dry run and a token request change no"
                                + " object")
                .check(CLASSES);
    }

    @Test
    void reconcilersHaveNoThreadOrSleep() {
        noClasses()
                .that()
                .implement("dev.portolan.controller.Reconciler")
                .or()
                .resideInAPackage(packagesOf("autoscaling"))
                .should()
                .dependOnClassesThat(
                        are(
                                Thread.class,
                                Executors.class,
                                TimeUnit.class,
                                LockSupport.class,
                                Semaphore.class))
                .because("the controller runtime owns threads and time")
                .check(CLASSES);
    }

    @Test
    void placementAlgorithmDoesNotDependOnTheSchedulingLoop() {
        noClasses()
                .that()
                .resideInAPackage(packagesOf("scheduler"))
                .and()
                .resideOutsideOfPackage(packagesOf("scheduler.loop"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(packagesOf("scheduler.loop"))
                .check(CLASSES);
    }

    @Test
    void modelUsesNoDiskNetworkOrThread() {
        noClasses()
                .that()
                .resideInAPackage(packagesOf("model"))
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("java.nio.file..", "java.nio.channels..")
                                .or(
                                        are(
                                                Thread.class,
                                                Socket.class,
                                                InetAddress.class,
                                                File.class,
                                                FileInputStream.class,
                                                FileOutputStream.class)))
                .because("model contains only value types and interfaces")
                .check(CLASSES);
    }

    @Test
    void onlyTheDaemonAndItsCommandsReadTheWallClock() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        packagesOf("daemon"),
                        packagesOf("cli"),
                        packagesOf("chaos"),
                        packagesOf("benchmarks"),
                        packagesOf("deploy"))
                .should()
                .callCodeUnitWhere(
                        calls(Instant.class, "now")
                                .or(calls(InstantSource.class, "system"))
                                .or(calls(Clock.class, "systemUTC", "systemDefaultZone", "system"))
                                .or(calls(System.class, "currentTimeMillis")))
                .because("time must be passed in as an InstantSource or a value")
                .check(CLASSES);
    }

    /**
     * All commands are loaded before one of them configures logging, so a logger field would
     * initialise logging too early. The demo must keep its log off the terminal.
     */
    @Test
    void commandsHaveNoLoggerFields() {
        noFields()
                .that()
                .areDeclaredInClassesThat()
                .resideInAnyPackage("dev.portolan.daemon.command", "dev.portolan.cli.command")
                .should()
                .haveRawType(org.slf4j.Logger.class)
                .check(CLASSES);
    }

    /**
     * Each row has a package, and a pattern for the prefixes of the other classes that it may use.
     */
    @ParameterizedTest
    @CsvSource({
        "control.raft,"
            + " model.(control.Node(Name|Address)|net.(Pem|ConnectionShares)|version.VersionRange)",
        "control.store, model|control.raft.disk",
        "control.store.log, model.control",
        "control.engines.leader, model|control.(raft.(peer|wire)|store.log)",
        "control.engines.embedded, model|control.(raft|store.log|engines.(leader|membership))",
        "control.engines.etcd, model|control.(raft.disk|store|engines.leader)",
        "control.engines.atomix, model|control.(raft|store.log|engines.leader)"
    })
    void controlLayersHaveOnlyAllowedDependencies(String layer, String allowed) {
        noClasses()
                .that()
                .resideInAPackage(packagesOf(layer))
                .should()
                .dependOnClassesThat()
                .haveNameMatching("dev.portolan.(?!" + layer + "|" + allowed + ").*")
                .check(CLASSES);
    }

    @Test
    void onlyTheAtomixEngineUsesAtomix() {
        noClasses()
                .that()
                .resideOutsideOfPackage(packagesOf("control.engines.atomix"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.atomix..")
                .check(CLASSES);
    }

    @Test
    void dnsServerImportsNoPlugin() {
        String[] server =
                Stream.of("corefile", "plugin", "server", "socket", "tls", "wire", "zone")
                        .map(name -> "dev.portolan.dns." + name)
                        .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAnyPackage(server)
                .should()
                .dependOnClassesThat(
                        resideInAPackage(packagesOf("dns")).and(not(resideInAnyPackage(server))))
                .because("the server receives its plugins as an ordered list")
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("dev.portolan.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void theFoldersOfTheApiHaveOneOrder() {
        slices().matching("dev.portolan.api.(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void noPackageHasACatchAllName() {
        noClasses()
                .should()
                .resideInAnyPackage(
                        "..util..",
                        "..utils..",
                        "..common..",
                        "..helper..",
                        "..helpers..",
                        "..misc..")
                .check(CLASSES);
    }

    @Test
    void typeNamesHaveNoVaguePrefixOrSuffix() {
        classes()
                .that(
                        describe(
                                "are written by hand",
                                type ->
                                        !GENERATED.matcher(type.getPackageName()).matches()
                                                && !KUBERNETES_TERMS.contains(
                                                        type.getSimpleName())))
                .should()
                .haveNameNotMatching(
                        ".*[.$](Abstract[A-Z]\\w*|\\w*(Manager|Helper|Helpers|Util|Utils|Impl))(\\$.*)?")
                .check(CLASSES);
    }

    private static DescribedPredicate<JavaClass> pureClassesOf(String module) {
        return resideInAPackage(packagesOf(module))
                .and(
                        describe(
                                "do not drive the scheduling loop",
                                type -> !LOOP_DRIVERS.matcher(type.getName()).matches()));
    }

    private static String packagesOf(String module) {
        return "dev.portolan." + module + "..";
    }

    private static DescribedPredicate<JavaClass> are(Class<?>... types) {
        Set<String> names = Arrays.stream(types).map(Class::getName).collect(Collectors.toSet());
        return describe("are one of " + names, type -> names.contains(type.getName()));
    }

    private static DescribedPredicate<JavaCall<?>> calls(Class<?> owner, String... methods) {
        Set<String> names = Set.of(methods);
        return describe(
                owner.getSimpleName() + "." + new TreeSet<>(names),
                call ->
                        call.getTargetOwner().getName().equals(owner.getName())
                                && names.contains(call.getTarget().getName()));
    }
}
