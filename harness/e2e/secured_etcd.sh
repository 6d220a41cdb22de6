#!/bin/sh
# secured_etcd.sh PORT: runs etcd on loopback with TLS, client certificates and authentication.
# Writes its files to the working directory and prints "ready". Tokens expire after two seconds.
set -eu
url=https://127.0.0.1:$1

certificate() {
  name=$1
  shift
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$name.key" -out "$name.pem" -subj "$@"
}
certificate ca /CN=ca
certificate stranger /O=stranger
certificate server /CN=server -CA ca.pem -CAkey ca.key -addext subjectAltName=IP:127.0.0.1
certificate client /O=client -CA ca.pem -CAkey ca.key
openssl ec -in ca.key -out jwt.key
echo hunter2 >password

post() {
  curl -fsS --noproxy '*' --cacert ca.pem --cert client.pem --key client.key -o /dev/null "$url/v3/$1" -d "$2"
}
(
  until post kv/range '{"key":"YQ=="}'; do
    kill -0 $$
    sleep 0.1
  done
  for user in root tester guest; do
    post auth/user/add '{"name":"'$user'","password":"hunter2"}'
    post auth/role/add '{"name":"'$user'"}'
    post auth/user/grant '{"user":"'$user'","role":"'$user'"}'
  done
  # From "assay/" to "assay0".
  post auth/role/grant '{"name":"tester","perm":{"permType":"READWRITE","key":"YXNzYXkv","range_end":"YXNzYXkw"}}'
  post auth/enable '{}'
  echo ready
) &
exec etcd --data-dir data --listen-client-urls "$url" --advertise-client-urls "$url" --listen-peer-urls http://127.0.0.1:0 \
  --cert-file server.pem --key-file server.key --trusted-ca-file ca.pem --client-cert-auth \
  --auth-token jwt,priv-key=jwt.key,sign-method=ES256,ttl=2s --bcrypt-cost 4 >etcd.log 2>&1
