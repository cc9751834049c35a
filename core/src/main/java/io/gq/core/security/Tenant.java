package io.gq.core.security;

/** Owns the topics, groups, transactional ids and users whose names start with its {@link #prefix}. A limit of 0 means unlimited. */
public record Tenant(String name, int topicsMax, int partitionsMax, long bytesMax) {

    public Tenant {
        SecurityNames.checkTenant(name);
        if (topicsMax < 0 || partitionsMax < 0 || bytesMax < 0) {
            throw SecurityNames.invalid("tenant limits", topicsMax + ", " + partitionsMax + ", " + bytesMax, ">= 0");
        }
    }

    public String prefix() {
        return name + ".";
    }

    public boolean owns(String resourceName) {
        return resourceName.startsWith(name) && resourceName.startsWith(".", name.length());
    }
}
