package dev.portolan.benchmarks.control;

import com.google.protobuf.Message;

import dev.portolan.benchmarks.control.kv.PutRequest;
import dev.portolan.benchmarks.control.kv.PutResponse;
import dev.portolan.benchmarks.control.kv.RangeRequest;
import dev.portolan.benchmarks.control.kv.RangeResponse;
import dev.portolan.benchmarks.control.kv.StatusRequest;
import dev.portolan.benchmarks.control.kv.StatusResponse;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;

/**
 * The gRPC methods of the store benchmarks: etcd's Put and Range, and a status call that only
 * {@link KeyValueNodeMain} serves.
 */
final class KeyValueMethods {
    static final MethodDescriptor<PutRequest, PutResponse> PUT =
            unary(
                    "etcdserverpb.KV/Put",
                    PutRequest.getDefaultInstance(),
                    PutResponse.getDefaultInstance());

    static final MethodDescriptor<RangeRequest, RangeResponse> RANGE =
            unary(
                    "etcdserverpb.KV/Range",
                    RangeRequest.getDefaultInstance(),
                    RangeResponse.getDefaultInstance());

    static final MethodDescriptor<StatusRequest, StatusResponse> STATUS =
            unary(
                    "portolan.benchmarks.Inside/Status",
                    StatusRequest.getDefaultInstance(),
                    StatusResponse.getDefaultInstance());

    private KeyValueMethods() {}

    private static <Q extends Message, A extends Message> MethodDescriptor<Q, A> unary(
            String name, Q request, A response) {
        return MethodDescriptor.<Q, A>newBuilder()
                .setType(MethodType.UNARY)
                .setFullMethodName(name)
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response))
                .build();
    }
}
