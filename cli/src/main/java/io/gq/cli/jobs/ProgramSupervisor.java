package io.gq.cli.jobs;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts shell commands that cannot outlive this process. Thread-safe.
 *
 * <p>A watchdog shell learns each command's process id through a pipe. However this process dies, the kernel closes
 * the pipe, and the watchdog kills what is still registered. Each command and the watchdog get their own process group,
 * which shields them from Ctrl-C and includes orphaned descendants in the kill. The group comes from setsid, or else
 * from bash's job control; with neither, the watchdog finds descendants in /proc.
 */
final class ProgramSupervisor implements Closeable {

    private static final String SHELL = "/bin/sh";
    private static final String PID_PREFIX = "gq-pid ";

    /** Reports its process id and waits for a line, so that no command runs before the watchdog knows it. */
    private static final String GATE = "echo \"" + PID_PREFIX + "$$\"; read -r _ && exec " + SHELL + " -c \"$1\" sh";

    private static final String WATCHDOG = """
            trap '' HUP INT QUIT TERM
            exec > /dev/null 2>&1
            tree() {
              kill -s STOP "$1" || return
              for file in /proc/[0-9]*/stat; do
                read -r stat < "$file" || continue
                case ${stat##*) } in ?" $1 "*) tree "${stat%% *}" ;; esac
              done
              kill -s KILL "$1"
            }
            end() { kill -s KILL -- "-$1" || tree "$1"; }
            pids=' '
            while read -r action pid; do
              case $pids in *" $pid "*) pids="${pids%% "$pid" *} ${pids#* "$pid" }" ;; esac
              case $action in
                watch) pids="$pids$pid " ;;
                kill) end "$pid" ;;
              esac
            done
            for pid in $pids; do end "$pid"; done
            """;

    /** @param pid the command's shell, which may be a child of {@code process} */
    record Program(Process process, long pid) {}

    private final List<String> launcher;
    private final Set<Long> watched = new HashSet<>();
    private @Nullable Process watchdog;
    private boolean closed;

    /** @param path the directories in which to look for setsid and bash, in the format of PATH */
    ProgramSupervisor(String path) {
        launcher = find("setsid", path)
                .map(List::of)
                .or(() -> find("bash", path)
                        .map(bash -> List.of(
                                bash,
                                "-c",
                                "set -m; \"$@\" & set +m; trap '' INT QUIT TERM; wait $! 2> /dev/null",
                                "sh")))
                .orElse(List.of(SHELL, "-c", "trap '' INT QUIT; exec \"$@\"", "sh"));
    }

    private static Optional<String> find(String program, String path) {
        return Arrays.stream(path.split(File.pathSeparator, -1))
                .map(folder -> new File(folder, program))
                .filter(File::canExecute)
                .map(File::getPath)
                .findFirst();
    }

    /** Starts a command with stderr merged into stdout. Follow with {@link #release} or {@link #kill}. */
    Program start(String command, Map<String, String> environment) throws IOException {
        Program program = spawn(command, environment);
        try {
            watch(program.pid());
            send(program.process(), "");
            return program;
        } catch (IOException e) {
            program.process().destroyForcibly();
            release(program);
            throw e;
        }
    }

    private Program spawn(String command, Map<String, String> environment) throws IOException {
        List<String> arguments = new ArrayList<>(launcher);
        arguments.addAll(List.of(SHELL, "-c", GATE, "sh", command));
        ProcessBuilder builder = new ProcessBuilder(arguments).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        StringBuilder output = new StringBuilder();
        InputStream in = process.getInputStream();
        for (int c = in.read(); c >= 0; c = in.read()) {
            int at = c == '\n' ? output.indexOf(PID_PREFIX) : -1;
            if (at >= 0) {
                return new Program(process, Long.parseLong(output.substring(at + PID_PREFIX.length())));
            }
            output.append((char) c);
        }
        throw new IOException("Cannot start " + SHELL + ": " + output.toString().strip());
    }

    private synchronized void watch(long pid) throws IOException {
        if (closed) {
            throw new IOException("The worker is shutting down.");
        }
        notifyWatchdog("watch " + pid);
        watched.add(pid);
    }

    /** Stops watching a program that has exited, because its process id may be reused. */
    synchronized void release(Program program) throws IOException {
        if (watched.remove(program.pid())) {
            notifyWatchdog("release " + program.pid());
        }
    }

    /** Kills a program and its descendants, including those that have left its process group. */
    void kill(Program program) throws IOException {
        List<ProcessHandle> descendants = program.process().descendants().toList();
        try {
            synchronized (this) {
                if (watched.remove(program.pid())) {
                    notifyWatchdog("kill " + program.pid());
                }
            }
            // Killing a child first would let its shell continue with the next command.
            boolean unused = program.process().waitFor(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            program.process().toHandle().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private void notifyWatchdog(String line) throws IOException {
        if (watchdog == null || !watchdog.isAlive()) {
            watchdog = spawn(WATCHDOG, Map.of()).process();
            send(watchdog, "");
            for (long pid : watched) {
                send(watchdog, "watch " + pid);
            }
        }
        send(watchdog, line);
    }

    private static void send(Process process, String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        process.getOutputStream().flush();
    }

    /** Kills the programs that are still running, exactly as the death of this process would. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        watched.clear();
        if (watchdog != null) {
            watchdog.getOutputStream().close();
        }
    }
}
