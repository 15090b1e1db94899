"""Writes at one member, and reads that write at another. Needs: pip install grpcio-tools

PYTHONPATH=proto/src/main/protobuf python docs/examples/session.py 127.0.0.1:7101 127.0.0.1:7102
"""

import sys

import grpc

common = grpc.protos("quorate/v1/common.proto")
kv, services = grpc.protos_and_services("quorate/v1/kv.proto")
writer, reader = (services.KvStub(grpc.insecure_channel(member)) for member in sys.argv[1:3])

# The level SESSION without a token begins a session.
context = common.RequestContext(level=common.SESSION)
put = writer.Put(kv.PutRequest(context=context, key=b"language", value=b"Python"), timeout=30)

# The other member answers from its own state, once that has what the token names.
context.session_token = put.header.session_token
got = reader.Get(kv.GetRequest(context=context, key=b"language"), timeout=30)
print(got.kv.value.decode(), "from", got.header.node, common.ConsistencyLevel.Name(got.header.level))
