// The parts of volume fencing that must work while the volume agent is dead. docs/concepts/fencing.md explains the design.
//
//   fence gate            the init container of a protected pod: blocks until it is admitted
//   fence admit PID       lets a gate exit
//   fence exists FILE     the agent's startup probe: succeeds if the file exists
//   fence watchdog DIR    starts the node's watchdog, or replaces it; --here keeps it in the caller's mount namespace and cgroups
//   fence await-isolation SECONDS
//                         the init container of a drill's pod: waits, at most so long, until the pod cannot reach the API server
//
// The watchdog reads DIR/*.lease. The first line of such a file has a deadline and the start of a pause, in milliseconds of
// CLOCK_BOOTTIME, which also counts a suspend. Each further line is the cgroup directory of a pod, with or without the prefix "pause ".
// During the pause, the watchdog keeps those with the prefix frozen. At the deadline it renames the file to *.expired, kills
// every process in the others, and deletes the file once they are empty.
//
// CRI-O's sandbox outlives the kill: it has no process, or the monitor that would report its end is killed with it. The kubelet would
// restart the containers in it without the gate. So such a pod stays frozen, and counts as not empty, until the agent has stopped
// the sandbox and removed its cgroup crio-ID.
//
// If WATCHDOG_DEVICE names a hardware watchdog, that resets the node before the earliest deadline unless this process lives.
// DIR/device.error exists while that does not work.
//
// This is a static C program because it has to outlive the agent's container, and must not wait for a disk or a collector.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <linux/watchdog.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

// A process ignores this signal by default, so it is harmless if it reaches the wrong process, or a gate that is still starting.
#define ADMIT_SIGNAL SIGURG
#define TICK_MICROS 50000
#define NEVER LLONG_MAX
#define CRIO_ID "????????????????????????????????????????????????????????????????"
#define CRIO_SANDBOX "crio-" CRIO_ID
#define MAX_DEVICE_SECONDS 60
#define DEVICE_PING_MILLIS 500
// A device must accept this timeout. When a lease needs a shorter one than it has, the pods are killed early.
#define SHORT_DEVICE_SECONDS 4
// One lost packet must not pass for a NetworkPolicy.
#define FAILURES_WHEN_ISOLATED 3
#define PROBE_PAUSE_MICROS 300000

// The earliest deadline of a lease with pods, as of this tick.
static long long earliest;
// Leases up to this deadline count as due, because the device could not guard them.
static long long unguarded;

static void fail(const char *action) {
    fprintf(stderr, "fence: cannot %s: %s\n", action, strerror(errno));
    exit(1);
}

static int gate(void) {
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, ADMIT_SIGNAL);
    sigaddset(&signals, SIGTERM);
    if (sigprocmask(SIG_BLOCK, &signals, NULL) != 0) fail("block signals");
    fputs("waiting until this cluster may write the pod's volumes; see: kubectl get volumegroups -o wide\n", stderr);
    int received;
    while ((received = sigwaitinfo(&signals, NULL)) < 0) {
        if (errno != EINTR) fail("wait for a signal");
    }
    return received == ADMIT_SIGNAL ? 0 : 128 + received;
}

static bool write_text(const char *directory, const char *name, const char *text) {
    char path[PATH_MAX];
    if (snprintf(path, sizeof path, "%s/%s", directory, name) >= (int)sizeof path) return false;
    int file = open(path, O_WRONLY | O_CLOEXEC);
    if (file < 0) return false;
    bool written = write(file, text, strlen(text)) >= 0;
    close(file);
    return written;
}

static int freeze_cgroup(const char *cgroup) {
    return write_text(cgroup, "freezer.state", "FROZEN") || write_text(cgroup, "cgroup.freeze", "1");
}

static void thaw_cgroup(const char *cgroup) {
    if (!write_text(cgroup, "freezer.state", "THAWED")) write_text(cgroup, "cgroup.freeze", "0");
}

// Signals the processes in a cgroup and its descendants. Returns how many there were, or at least 1 if it could not find out.
// The signal 0 only counts them.
// Unless `thawed` is NULL, it names a cgroup to which the killed processes move, and in which they can die.
static int kill_processes(const char *cgroup, int signal, const char *thawed) {
    DIR *children = opendir(cgroup);
    if (children == NULL) return errno != ENOENT;
    char path[PATH_MAX];
    int found = 0;
    snprintf(path, sizeof path, "%s/cgroup.procs", cgroup);
    FILE *processes = fopen(path, "re");
    if (processes == NULL) {
        found += errno != ENOENT;
    } else {
        for (int pid; fscanf(processes, "%d", &pid) == 1; found++) {
            char text[16];
            snprintf(text, sizeof text, "%d", pid);
            if (pid > 1 && kill(pid, signal) == 0 && thawed != NULL) write_text(thawed, "cgroup.procs", text);
        }
        fclose(processes);
    }
    for (struct dirent *child; (child = readdir(children)) != NULL;) {
        if (child->d_type == DT_DIR && child->d_name[0] != '.' &&
            snprintf(path, sizeof path, "%s/%s", cgroup, child->d_name) < (int)sizeof path) {
            found += kill_processes(path, signal, thawed);
            if (signal != 0) thaw_cgroup(path);
        }
    }
    closedir(children);
    return found;
}

static bool has_file(const char *cgroup, const char *pattern) {
    char path[PATH_MAX];
    glob_t files;
    if (snprintf(path, sizeof path, "%s/%s", cgroup, pattern) >= (int)sizeof path || glob(path, GLOB_NOSORT, NULL, &files) != 0) return false;
    globfree(&files);
    return true;
}

// systemd removes the scopes crio-ID.scope and crio-conmon-ID.scope with their last process, and the sandbox's ID would be lost.
// So each one with a process gets the cgroup crio-ID, as CRI-O creates it for a sandbox without one. Returns false if that fails.
static bool record_sandboxes(const char *cgroup) {
    char path[PATH_MAX];
    glob_t scopes;
    if (snprintf(path, sizeof path, "%s/crio-*" CRIO_ID ".scope", cgroup) >= (int)sizeof path) return false;
    int listed = glob(path, GLOB_NOSORT, NULL, &scopes);
    if (listed != 0) return listed == GLOB_NOMATCH;
    bool recorded = true;
    for (size_t i = 0; i < scopes.gl_pathc; i++) {
        const char *scope = scopes.gl_pathv[i], *id = strrchr(scope, '.') - strlen(CRIO_ID);
        if (kill_processes(scope, 0, NULL) == 0) continue;
        recorded &= snprintf(path, sizeof path, "%s/crio-%.*s", cgroup, (int)strlen(CRIO_ID), id) < (int)sizeof path &&
                    (mkdir(path, 0755) == 0 || errno == EEXIST);
    }
    globfree(&scopes);
    return recorded;
}

// Returns 0 once the pod can start again only through its gate.
static int kill_pod(const char *cgroup) {
    if (!record_sandboxes(cgroup) && freeze_cgroup(cgroup)) return 1;
    // In cgroup v1 a frozen process dies only when it is thawed. In both versions, the pod could not restart while frozen.
    if (!has_file(cgroup, CRIO_SANDBOX)) {
        int found = kill_processes(cgroup, SIGKILL, NULL);
        thaw_cgroup(cgroup);
        return found;
    }
    char parent[PATH_MAX + sizeof "/.."];
    snprintf(parent, sizeof parent, "%s/..", cgroup);
    freeze_cgroup(cgroup);
    return 1 + kill_processes(cgroup, SIGKILL, has_file(cgroup, "freezer.state") ? parent : NULL);
}

// Applies an action to the cgroups in the remaining lines of one kind, and returns the sum of its results.
static int for_each_cgroup(FILE *file, const char *kind, int (*action)(const char *)) {
    int sum = 0;
    for (char line[PATH_MAX]; fgets(line, sizeof line, file) != NULL;) {
        line[strcspn(line, "\n")] = '\0';
        if (strncmp(line, kind, strlen(kind)) == 0 && line[strlen(kind)] == '/') sum += action(line + strlen(kind));
    }
    return sum;
}

static long long boot_millis(void) {
    struct timespec now;
    clock_gettime(CLOCK_BOOTTIME, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static int one(const char *cgroup) {
    return 1;
}

// Renames a lease that is due or unreadable. If the agent has just renewed it, its pods are killed needlessly, which is safe.
static void expire_if_due(const char *lease) {
    long long deadline = 0, pause = 0;
    FILE *file = fopen(lease, "re");
    if (file == NULL && errno == ENOENT) return;
    if (file != NULL) {
        if (fscanf(file, "%lld %lld", &deadline, &pause) != 2) deadline = 0;
        if (deadline <= unguarded) deadline = 0;
        if (boot_millis() >= pause) for_each_cgroup(file, "pause ", freeze_cgroup);
        rewind(file);
        if (boot_millis() < deadline && deadline < earliest && for_each_cgroup(file, "", one) > 0) earliest = deadline;
        fclose(file);
    }
    char expired[PATH_MAX];
    snprintf(expired, sizeof expired, "%s.expired", lease);
    if (boot_millis() >= deadline) rename(lease, expired);
}

static void kill_pods(const char *expired) {
    FILE *file = fopen(expired, "r+e");
    if (file == NULL) return;
    int found = 0;
    off_t start = 0;
    for (char line[PATH_MAX]; fgets(line, sizeof line, file) != NULL; start = ftello(file)) {
        line[strcspn(line, "\n")] = '\0';
        // A dead pod is struck out. Otherwise its next sandbox could be killed while the last pod's is stopped, and so on forever.
        if (line[0] == '/' && (kill_pod(line) > 0 || pwrite(fileno(file), "#", 1, start) != 1)) found++;
    }
    fclose(file);
    if (found == 0) unlink(expired);
}

static void for_each(const char *pattern, void (*action)(const char *)) {
    glob_t files;
    if (glob(pattern, GLOB_NOSORT, NULL, &files) != 0) return;
    for (size_t i = 0; i < files.gl_pathc; i++) action(files.gl_pathv[i]);
    globfree(&files);
}

// --- The hardware watchdog (Documentation/watchdog/watchdog-api.rst in Linux) ---

static const char *device_path;
static int device = -1;

// Says what failed. Returns false.
static bool report_device(const char *action) {
    FILE *file = fopen("device.error.draft", "we");
    if (file == NULL) return false;
    fprintf(file, "cannot %s %s: %s", action, device_path, strerror(errno));
    fclose(file);
    rename("device.error.draft", "device.error");
    return false;
}

// Restarts the timer with at most this timeout. Devices have their own limits, and may round up.
static bool set_device(int seconds) {
    for (int wanted = seconds; wanted > 0; wanted /= 2) {
        int actual = wanted;
        if (ioctl(device, WDIOC_SETTIMEOUT, &actual) != 0) continue;
        if (actual <= seconds) return true;
        errno = ERANGE;
    }
    return false;
}

// Starts the timer. The file device.started tells a successor that it runs.
static bool start_device(void) {
    struct watchdog_info info;
    device = open(device_path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
    if (device < 0) return report_device("open");
    // The path may name a disk by mistake.
    if (ioctl(device, WDIOC_GETSUPPORT, &info) != 0) {
        report_device("find a watchdog at");
        close(device);
        device = -1;
        return false;
    }
    close(open("device.started", O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
    // Linux remembers the magic character of an earlier user, and would stop the timer when this process dies. A write clears it.
    if (write(device, "\n", 1) < 0) return report_device("write to");
    if (!set_device(SHORT_DEVICE_SECONDS)) return report_device("set a short timeout of");
    // Without this feature, Linux stops the timer when this process dies.
    errno = ENOTSUP;
    if (!(info.options & WDIOF_MAGICCLOSE)) return report_device("use the magic close of");
    return true;
}

// Stops the timer. A device with `nowayout` refuses that, and stays open.
static void stop_device(void) {
    int option = WDIOS_DISABLECARD;
    if (device < 0 || (ioctl(device, WDIOC_SETOPTIONS, &option) != 0 && errno != ENOTTY) || write(device, "V", 1) < 0) return;
    close(device);
    device = -1;
    unlink("device.started");
}

// The timeout is half of the time that is left, because Linux restarts the timer once more when this process dies.
static void guard_with_device(void) {
    static long long pinged, timeout;
    long long now = boot_millis(), seconds = (earliest - now - DEVICE_PING_MILLIS) / 2000;
    if (seconds > MAX_DEVICE_SECONDS) seconds = MAX_DEVICE_SECONDS;
    if (seconds == timeout && now - pinged < DEVICE_PING_MILLIS) return;
    pinged = now;
    timeout = seconds;
    if (device < 0 && (earliest != NEVER || access("device.started", F_OK) == 0) && start_device()) unlink("device.error");
    if (earliest == NEVER) stop_device();
    if (earliest == NEVER && device < 0) unlink("device.error");
    if (device < 0 || set_device(seconds)) return;
    if (seconds < SHORT_DEVICE_SECONDS) unguarded = earliest;
    ioctl(device, WDIOC_KEEPALIVE, NULL);
}

// --- The watchdog's process ---

// Joins the root of a cgroup hierarchy. A nested root of cgroup v2, as in kind, takes no processes, so a child is used there.
static void leave_cgroup(const char *root) {
    if (write_text(root, "cgroup.procs", "0")) return;
    char child[PATH_MAX];
    snprintf(child, sizeof child, "%s/portolan-watchdog", root);
    if ((mkdir(child, 0755) != 0 && errno != EEXIST) || !write_text(child, "cgroup.procs", "0")) fail("leave the agent's cgroup");
}

// Leaves the agent's container, so that the container runtime does not kill the watchdog with it.
static void move_to_node(void) {
    // A container with a cgroup namespace of its own may not leave it, if the node has cgroup v2 and systemd.
    int cgroups = open("/proc/1/ns/cgroup", O_RDONLY | O_CLOEXEC);
    if (cgroups >= 0) {
        setns(cgroups, CLONE_NEWCGROUP);
        close(cgroups);
    }
    int mounts = open("/proc/1/ns/mnt", O_RDONLY | O_CLOEXEC);
    if (mounts < 0 || setns(mounts, CLONE_NEWNS) != 0) fail("enter the node's mount namespace (the pod must be privileged, with hostPID)");
    close(mounts);
    if (access("/sys/fs/cgroup/cgroup.procs", F_OK) == 0) {
        leave_cgroup("/sys/fs/cgroup");
    } else {
        for_each("/sys/fs/cgroup/*/", leave_cgroup);
    }
}

// A successor renames its own file over watchdog.pid once it runs, and then waits for this one's lock.
static bool is_replaced(int pid_file) {
    struct stat status;
    return fstat(pid_file, &status) == 0 && status.st_nlink == 0 && access("watchdog.pid", F_OK) == 0;
}

static int watchdog(const char *directory, bool here) {
    if (!here) move_to_node();
    if ((mkdir(directory, 0755) != 0 && errno != EEXIST) || chdir(directory) != 0) fail("enter the lease directory");
    int lock = open(".", O_RDONLY | O_CLOEXEC);
    if (lock < 0) fail("open the lease directory");
    char draft[] = "watchdog.pid.XXXXXX";
    int pid_file = mkostemp(draft, O_CLOEXEC);
    if (pid_file < 0) fail("create watchdog.pid");
    // Some nodes deny these two and mlockall. The watchdog works without them, but is more exposed to overload.
    write_text("/proc/self", "oom_score_adj", "-1000");
    setpriority(PRIO_PROCESS, 0, -20);
    pid_t child = fork();
    if (child < 0) fail("fork");
    if (child > 0) {
        if (dprintf(pid_file, "%d", child) >= 0 && rename(draft, "watchdog.pid") == 0) return 0;
        kill(child, SIGKILL);
        fail("write watchdog.pid");
    }
    setsid();
    int null = open("/dev/null", O_RDWR);
    for (int stream = 0; stream <= 2; stream++) dup2(null, stream);
    mlockall(MCL_CURRENT);
    // The wait must not block, because a successor may take the lock first and keep it.
    while (flock(lock, LOCK_EX | LOCK_NB) != 0) {
        if (errno != EWOULDBLOCK || is_replaced(pid_file)) return 1;
        usleep(TICK_MICROS / 10);
    }
    device_path = getenv("WATCHDOG_DEVICE");
    unlink("device.error");
    while (!is_replaced(pid_file)) {
        earliest = NEVER;
        for_each("*.lease", expire_if_due);
        for_each("*.expired", kill_pods);
        unguarded = 0;
        if (device_path != NULL) guard_with_device();
        usleep(TICK_MICROS);
    }
    stop_device();
    return 0;
}

// --- The isolation of a drill ---

// Returns true if the Service `kubernetes`, whose address the kubelet gives to every container, accepts a connection within a second.
static bool reaches_api_server(void) {
    const char *host = getenv("KUBERNETES_SERVICE_HOST"), *port = getenv("KUBERNETES_SERVICE_PORT");
    errno = EINVAL;
    if (host == NULL || port == NULL) fail("find the API server");
    struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons(atoi(port))};
    struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = v4.sin_port};
    bool is_v4 = inet_pton(AF_INET, host, &v4.sin_addr) == 1;
    if (!is_v4 && inet_pton(AF_INET6, host, &v6.sin6_addr) != 1) fail("read the API server's address");
    int probe = socket(is_v4 ? AF_INET : AF_INET6, SOCK_STREAM, 0);
    struct timeval timeout = {.tv_sec = 1};
    if (probe < 0 || setsockopt(probe, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout) != 0) fail("open a socket");
    bool reached = (is_v4 ? connect(probe, (struct sockaddr *)&v4, sizeof v4) : connect(probe, (struct sockaddr *)&v6, sizeof v6)) == 0;
    close(probe);
    return reached;
}

// Writes the line to the log and to the termination message, where the control cluster reads it.
static int report_isolation(const char *line) {
    puts(line);
    int file = open("/dev/termination-log", O_WRONLY | O_CLOEXEC);
    return file >= 0 && write(file, line, strlen(line)) < 0;
}

static int await_isolation(int seconds) {
    long long start = boot_millis();
    for (int failures = 0; failures < FAILURES_WHEN_ISOLATED; usleep(PROBE_PAUSE_MICROS)) {
        failures = reaches_api_server() ? 0 : failures + 1;
        if (failures == 0 && boot_millis() - start >= seconds * 1000LL) {
            return report_isolation("not isolated: the pod still reaches the API server, and starts anyway");
        }
    }
    return report_isolation("isolated: the pod cannot reach the API server");
}

int main(int count, char **arguments) {
    const char *command = count > 1 ? arguments[1] : "";
    if (count == 2 && strcmp(command, "gate") == 0) return gate();
    if (count == 3 && strcmp(command, "admit") == 0 && atoi(arguments[2]) > 1) {
        if (kill(atoi(arguments[2]), ADMIT_SIGNAL) != 0 && errno != ESRCH) fail("signal the gate");
        return 0;
    }
    if (count == 3 && strcmp(command, "exists") == 0) return access(arguments[2], F_OK) != 0;
    if (count == 3 && strcmp(command, "await-isolation") == 0) return await_isolation(atoi(arguments[2]));
    bool here = count == 4 && strcmp(arguments[3], "--here") == 0;
    if ((count == 3 || here) && strcmp(command, "watchdog") == 0) return watchdog(arguments[2], here);
    fputs("usage: fence gate | fence admit PID | fence exists FILE | fence watchdog DIR [--here] | fence await-isolation SECONDS\n", stderr);
    return 2;
}
