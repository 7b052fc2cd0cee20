package dev.portolan.api.validation;

import dev.portolan.model.cel.CelException;
import dev.portolan.model.cel.DeviceSelector;

import java.util.Map;

/** The checks of DeviceClasses, ResourceClaims and their templates. */
final class DeviceChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "deviceRequest",
                    DeviceChecks::request,
                    "deviceSelector",
                    DeviceChecks::selector);

    private DeviceChecks() {}

    private static void request(Field request) {
        String rule = "exactly one of `exactly` or `firstAvailable` is required";
        boolean isExact = request.get("exactly").isPresent();
        if (isExact != request.get("firstAvailable").isEmpty()) {
            if (isExact) {
                request.invalid(rule);
            } else {
                request.required(rule);
            }
        }
    }

    private static void selector(Field expression) {
        try {
            DeviceSelector.validate(expression.text());
        } catch (CelException e) {
            expression.invalid("compilation failed: " + e.getMessage());
        }
    }
}
