package dev.portolan.model.access;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;

/** A Kubernetes RoleBinding or ClusterRoleBinding, which grants a role to subjects. */
public record RbacBinding(List<Subject> subjects, RoleRef roleRef) {
    public RbacBinding {
        if (roleRef == null) {
            throw new IllegalArgumentException("a binding needs a roleRef");
        }
        subjects = List.copyOf(subjects);
    }

    public static RbacBinding read(Document object) {
        return object.decodeCached(RbacBinding.class, binding -> binding.read(RbacBinding.class));
    }

    private static void requireKindAndName(String kind, String name) {
        if (kind.isEmpty() || name.isEmpty()) {
            throw new IllegalArgumentException("needs a kind and a name");
        }
    }

    /** A reference to the granted role. The kind is {@code Role} or {@code ClusterRole}. */
    public record RoleRef(String kind, String name) {
        public RoleRef {
            requireKindAndName(kind, name);
        }

        public ResourceKey key(Namespace bindingNamespace) {
            return kind.equals("ClusterRole")
                    ? ResourceKey.of(ResourceType.CLUSTER_ROLES, name)
                    : new ResourceKey(ResourceType.ROLES, bindingNamespace, name);
        }
    }

    /** A user, group or service account that gets the role. */
    public record Subject(String kind, String name, Optional<String> namespace) {
        public Subject {
            requireKindAndName(kind, name);
            namespace = namespace.filter(text -> !text.isEmpty());
        }

        boolean matches(UserInfo caller, Namespace bindingNamespace) {
            return switch (kind) {
                case "User" -> caller.user().equals(name);
                case "Group" -> caller.groups().contains(name);
                case "ServiceAccount" -> {
                    String home = namespace.orElse(bindingNamespace.name());
                    yield caller.user().equals("system:serviceaccount:" + home + ":" + name);
                }
                default -> false;
            };
        }

        @Override
        public String toString() {
            return kind
                    + " \""
                    + namespace.map(subjectNamespace -> subjectNamespace + "/").orElse("")
                    + name
                    + "\"";
        }
    }
}
