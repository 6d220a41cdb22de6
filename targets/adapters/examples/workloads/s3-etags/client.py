import sys
from http.client import HTTPConnection, HTTPException

from assay_client import Info, Json, Session, serve


class Bucket(Session):
    errors = (OSError, HTTPException)

    def connect(self) -> None:
        self.http = HTTPConnection(self.host, self.port, timeout=self.time_left())
        self.http.connect()

    def perform(self, request: Json) -> Json:
        body, etag = map(request.get("value", {}).get, ("body", "if"))
        condition = {sys.argv[1]: etag} if etag else {"If-None-Match": "*"} if body else {}
        self.http.request(request["f"].upper(), "/test/" + request["key"], body, condition)
        text = (reply := self.http.getresponse()).read().decode()
        self.disconnect()  # MinIO drops the connection after a refused put
        if reply.status not in (200, 404, 412):
            raise Info("unavailable", text)
        return {"value": {"body": text, "etag": reply.msg["ETag"]} if reply.status == 200 else None}


serve(Bucket)
