// Makes calls that fail, and prints each status as @grpc/grpc-js reports it.
// Arguments: the folder of the proto files, the address, the CA certificate and a token.
import grpc from "@grpc/grpc-js";
import loader from "@grpc/proto-loader";

const [protos, address, authority, token] = process.argv.slice(2);
const definition = loader.loadSync("portolan/placement/v1/placement.proto", { includeDirs: [protos] });
const { PlacementService } = grpc.loadPackageDefinition(definition).portolan.placement.v1;
const client = new PlacementService(address, grpc.credentials.createSsl(Buffer.from(authority)), {
  // Node.js sends no IP address as the server name.
  "grpc.ssl_target_name_override": "localhost",
});

async function place(manifest, metadata) {
  const error = await new Promise((resolve) => client.place({ manifest }, metadata, resolve));
  console.log(`${grpc.status[error.code]} ${error.details}`);
}

const metadata = new grpc.Metadata();
await place("", metadata);
metadata.set("authorization", `Bearer ${token}`);
await place(JSON.stringify({ apiVersion: "a/v1", kind: "É, 5%: +&=#?@", metadata: { name: "a" } }), metadata);
client.close();
