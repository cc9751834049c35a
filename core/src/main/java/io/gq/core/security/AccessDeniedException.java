package io.gq.core.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.Principal;

/** UNAUTHORIZED, with the type of the resource, because Kafka's protocol has an error code for each. */
public final class AccessDeniedException extends BrokerException {

    private static final long serialVersionUID = 1L;

    private final ResourceType resourceType;

    public AccessDeniedException(Principal principal, Operation operation, Resource resource) {
        this(resource.type(), "principal " + principal + " is not allowed to " + operation + " on " + resource);
    }

    public AccessDeniedException(ResourceType resourceType, String message) {
        super(ErrorCode.UNAUTHORIZED, message);
        this.resourceType = resourceType;
    }

    public ResourceType resourceType() {
        return resourceType;
    }
}
