package io.gq.console;

import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the HTTP server its certificate, at the start and after each reload. */
final class HttpTls {

    private static final Logger LOG = LoggerFactory.getLogger(HttpTls.class);

    private final HttpSettings.Tls settings;
    private final Supplier<ServerSSLOptions> current;

    HttpTls(HttpSettings.Tls settings) {
        this.settings = settings;
        ClientAuth optional = settings.wantClientAuth() ? ClientAuth.REQUEST : ClientAuth.NONE;
        this.current = settings.files()
                .context(material -> new ServerSSLOptions()
                        .setClientAuth(settings.needClientAuth() ? ClientAuth.REQUIRED : optional)
                        .setKeyCertOptions(KeyCertOptions.wrap(material.keyManagers()))
                        .setTrustOptions(TrustOptions.wrap(material.trustManagers())));
    }

    void configure(HttpServerOptions options) {
        ServerSSLOptions tls = current.get();
        options.setSsl(true)
                .setUseAlpn(false)
                .setClientAuth(tls.getClientAuth())
                .setKeyCertOptions(tls.getKeyCertOptions())
                .setTrustOptions(tls.getTrustOptions());
    }

    void updateOnReload(HttpServer server) {
        settings.files()
                .onReload(() -> server.updateSSLOptions(current.get(), true)
                        .onFailure(failure -> LOG.error("cannot use the new certificate listener=http", failure)));
    }
}
