# Runs channels.js on a free port, and stores its Durable Objects in the folder "data".
using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  services = [
    (name = "main", worker = .channels),
    (name = "disk", disk = (path = "data", writable = true)),
    (name = "internet", network = (allow = [])),
  ],
  sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "main")],
);

const channels :Workerd.Worker = (
  modules = [(name = "channels.js", esModule = embed "channels.js")],
  compatibilityDate = "2027-01-01",
  durableObjectNamespaces = [
    (className = "Channel", uniqueKey = "channel", enableSql = true, preventEviction = true),
  ],
  durableObjectStorage = (localDisk = "disk"),
  bindings = [(name = "CHANNELS", durableObjectNamespace = "Channel")],
);
