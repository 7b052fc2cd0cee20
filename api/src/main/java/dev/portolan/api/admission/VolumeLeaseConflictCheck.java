package dev.portolan.api.admission;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.VolumeGroup;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An admission check that denies a ProtectedApplication that would share a Lease with another. Each
 * group of an application's replicated volumes has a Lease, which names the member cluster that may
 * write them. The names of the Lease and of the VolumeGroups join application and group with a
 * hyphen, so {@code eu-db/data} would share them with {@code eu/db-data} of the same namespace.
 */
final class VolumeLeaseConflictCheck implements AdmissionCheck {
    @Override
    public Review review(Input input) {
        if (!input.hasType(ResourceType.PROTECTED_APPLICATIONS)) {
            return Review.ALLOWED;
        }
        Set<ResourceKey> newLeases =
                leaseKeys(input.object()).collect(Collectors.toCollection(HashSet::new));
        input.oldObject().stream()
                .flatMap(VolumeLeaseConflictCheck::leaseKeys)
                .forEach(newLeases::remove);
        return input.siblings()
                .flatMap(VolumeLeaseConflictCheck::leaseKeys)
                .filter(newLeases::contains)
                .findFirst()
                .map(lease ->
                        Review.invalid(
                                "metadata.name",
                                "another application uses the Lease "
                                        + lease.name()
                                        + "; rename this application or its group"))
                .orElse(Review.ALLOWED);
    }

    private static Stream<ResourceKey> leaseKeys(Document object) {
        try {
            ProtectedApplication application = ProtectedApplication.read(object);
            return application.spec().groups().stream()
                    .map(application::groupName)
                    .map(VolumeGroup::leaseKey);
        } catch (DocumentException e) {
            // An unreadable application holds no Lease. ModelDecodingCheck reports the problem.
            return Stream.of();
        }
    }
}
