# What a node that does not lead asks of the one that does, and what it is answered, version 1. Fields
# are only ever added, at the end: the nodes of a cluster are updated one by one. What clients send may
# be any bytes, and so is Data.

@0xd3a8f05c61b7e294;

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("keyledger::passed");

struct Question {
  union {
    request @0 :Request;  # of a client, as a whole
    unused @1 :Data;      # keeps the numbers of the others
    batch @2 :Data;       # a CheckBatch: replication/edges/allowance_messages.hpp
    receiptKey @3 :Void;  # http/verify/receipt_keys.hpp; the body of a `response` has it
  }
}

struct Request {
  method @0 :Data;
  target @1 :Data;
  headers @2 :List(Header);
  body @3 :Data;
  bodyDiscarded @4 :Bool;
  address @5 :Data;  # of the client, 16 bytes; null on a unix socket
  unixSocket @6 :Bool;
  clientCertificate @7 :Bool;
  node @8 :UInt64;  # which the client asked
}

struct Header {
  name @0 :Data;
  value @1 :Data;
}

struct Answer {
  union {
    unavailable @0 :Unavailable;
    response @1 :Response;
    unused @2 :Data;  # keeps the numbers of the others
    batch @3 :Data;  # a BatchAnswer
  }
}

enum Unavailable {
  queueFull @0;
  stopping @1;
  notLeading @2;  # nothing was done
  outcomeUnknown @3;
}

struct Response {
  status @0 :UInt16;
  headers @1 :Data;  # "Name: value\r\n"..., Content-Type too
  body @2 :Data;
}
