package io.gq.it.access;

import java.util.List;

/** One protocol of a broker. It discovers its calls, and builds a request for each that names {@link Vault#VAULT}. */
interface Door {

    /** What a broker did with a request. */
    enum Verdict {
        UNAUTHENTICATED,
        DENIED,
        /** Anything else, including other errors: the request may have passed the authorizer. */
        NOT_DENIED
    }

    /** @param text the whole response, with its bytes readable */
    record Reply(Verdict verdict, String text) {}

    /** @param variant distinguishes the requests of one call, such as its versions */
    record Call(String name, String variant, Sender sender) {}

    interface Sender {
        /** @param token empty for an anonymous caller */
        Reply send(String token) throws Exception;
    }

    List<Call> calls() throws Exception;
}
