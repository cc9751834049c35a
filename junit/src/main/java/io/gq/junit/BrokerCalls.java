package io.gq.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * Calls a broker whose classes are loaded apart: its protobuf, gRPC and loggers are those it was built with, whatever the test has on its class
 * path. Only types of the JDK pass.
 */
final class BrokerCalls {

    private static final String LIBRARIES = "/META-INF/gq-junit/";
    private static final String BROKER = "io.gq.broker.EmbeddedBroker";

    private final Object broker;

    private BrokerCalls(Object broker) {
        this.broker = broker;
    }

    static BrokerCalls start(Path home, List<String> settings) {
        return new BrokerCalls(apart(() ->
                Loaded.BROKER_CLASS.getMethod("start", Path.class, List.class).invoke(null, home, settings)));
    }

    String bootstrap() {
        return (String) call("bootstrap");
    }

    String kafkaBootstrap() {
        return (String) call("kafkaBootstrap");
    }

    Instant now() {
        return (Instant) call("now");
    }

    void advance(Duration by) {
        apart(() -> {
            Loaded.BROKER_CLASS.getMethod("advance", Duration.class).invoke(broker, by);
            return broker;
        });
    }

    void close() {
        apart(() -> {
            Loaded.BROKER_CLASS.getMethod("close").invoke(broker);
            return broker;
        });
    }

    private Object call(String method) {
        return apart(() -> Loaded.BROKER_CLASS.getMethod(method).invoke(broker));
    }

    /** Libraries look for their services by the loader of the thread, and the threads that the broker starts take it over. */
    private static Object apart(Callable<Object> call) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(Loaded.BROKER_CLASS.getClassLoader());
        try {
            return call.call();
        } catch (InvocationTargetException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            if (cause instanceof InterruptedException) {
                thread.interrupt();
            }
            throw new IllegalStateException(
                    "gq broker: " + Objects.requireNonNullElse(cause.getMessage(), cause), cause);
        } catch (Exception e) {
            throw new IllegalStateException("gq broker: " + e, e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Once for the JVM: a second copy of the classes would take as long to get warm as the first. */
    private static final class Loaded {

        static final Class<?> BROKER_CLASS = load();

        private static Class<?> load() {
            try {
                Path folder = Files.createTempDirectory("gq-junit-lib-");
                Runtime.getRuntime()
                        .addShutdownHook(new Thread(
                                () -> {
                                    Closings.await();
                                    Folders.delete(folder);
                                },
                                "gq-junit-end"));
                List<URL> urls = new ArrayList<>();
                for (String name : read("index").lines().toList()) {
                    Path file = folder.resolve(name);
                    try (InputStream in = open(name)) {
                        Files.copy(in, file);
                    }
                    urls.add(file.toUri().toURL());
                }
                URLClassLoader loader =
                        new URLClassLoader("gq-broker", urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
                return Class.forName(BROKER, true, loader);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (ClassNotFoundException e) {
                throw new IllegalStateException("gq-junit: built without the broker", e);
            }
        }

        private static String read(String name) throws IOException {
            try (InputStream in = open(name)) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        }

        private static InputStream open(String name) {
            return Objects.requireNonNull(BrokerCalls.class.getResourceAsStream(LIBRARIES + name), name);
        }
    }
}
