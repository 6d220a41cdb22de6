"""admin.py API PATH BODY: posts an operator's request to Patroni. Its images need not have curl."""
import http.client
import sys
import time


def post(api: str, path: str, body: str) -> tuple[int, str]:
    connection = http.client.HTTPConnection(api)
    connection.request("POST", path, body)
    response = connection.getresponse()
    return response.status, response.read().decode()


def main() -> None:
    for _ in range(20):  # no standby qualifies for a switchover until one is synchronous
        try:
            status, text = post(*sys.argv[1:])
        except (OSError, http.client.HTTPException) as error:
            sys.exit(str(error))
        if status != http.client.PRECONDITION_FAILED:
            break
        time.sleep(0.5)
    if status != http.client.OK:
        sys.exit(text)
    print(text)


if __name__ == "__main__":
    main()
