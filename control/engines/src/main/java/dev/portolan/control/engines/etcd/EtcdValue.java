package dev.portolan.control.engines.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;

import dev.portolan.model.resource.Json;

import io.etcd.jetcd.KeyValue;

import java.io.IOException;

/** A key of etcd with its value and metadata. */
record EtcdValue(KeyValue stored) {
    String key() {
        return stored.getKey().toString(UTF_8);
    }

    /** Returns a copy of the value. */
    byte[] bytes() {
        return stored.getValue().getBytes();
    }

    String text() {
        return stored.getValue().toString(UTF_8);
    }

    /** Parses the value as one of this package's JSON records. */
    <T> T json(Class<T> type) {
        try {
            return Json.mapper()
                    .readerFor(type)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                    .readValue(bytes());
        } catch (IOException e) {
            throw EtcdException.damaged(key(), "is not the expected JSON");
        }
    }

    static String toJson(Record value) {
        return Json.mapper().valueToTree(value).toString();
    }

    /** Returns etcd's revision at the last write. */
    long modRevision() {
        return stored.getModRevision();
    }

    /** Returns the number of writes since the key was created. */
    long version() {
        return stored.getVersion();
    }

    long lease() {
        return stored.getLease();
    }
}
