// Writes at one member, and reads that write at another.
// Needs Node.js 26, and: npm install @grpc/grpc-js @grpc/proto-loader
//
// node docs/examples/session.js 127.0.0.1:7101 127.0.0.1:7102

const { promisify } = require("node:util");
const grpc = require("@grpc/grpc-js");
const loader = require("@grpc/proto-loader");

const options = { includeDirs: [`${__dirname}/../../proto/src/main/protobuf`], enums: String };
const { Kv } = grpc.loadPackageDefinition(loader.loadSync("quorate/v1/kv.proto", options)).quorate.v1;
const [writer, reader] = process.argv.slice(2).map((member) => new Kv(member, grpc.credentials.createInsecure()));
const call = (client, method, request) =>
  promisify(client[method]).call(client, request, { deadline: Date.now() + 30_000 });

async function main() {
  // The level SESSION without a token begins a session.
  const context = { level: "SESSION" };
  const key = Buffer.from("language");
  const put = await call(writer, "put", { context, key, value: Buffer.from("JavaScript") });

  // The other member answers from its own state, once that has what the token names.
  context.sessionToken = put.header.sessionToken;
  const got = await call(reader, "get", { context, key });
  console.log(`${got.kv.value} from ${got.header.node} ${got.header.level}`);
}

main();
