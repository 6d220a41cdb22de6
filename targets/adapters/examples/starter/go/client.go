// A client for Assay (docs/clients.md). Adapt it to your store, and turn off retries in
// the store's library.
package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"

	"client/assay"
)

// One connection rather than an http.Client, which pools connections and resends some requests.
type store struct {
	net.Conn
	responses *bufio.Reader
}

type reply struct {
	Value               json.RawMessage
	Revision            int64
	Role, Leader, Error string
}

func connect(ctx context.Context, address string) (assay.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	return &store{conn, bufio.NewReader(conn)}, err
}

func (s *store) Perform(ctx context.Context, request *assay.Request) (assay.Members, error) {
	deadline, _ := ctx.Deadline()
	_ = s.SetDeadline(deadline)
	command := map[string]any{"key": request.Key}
	switch request.F {
	case "status":
		r, err := s.call("/status", map[string]any{})
		return assay.Members{"value": assay.Members{"role": r.Role, "leader": r.Leader}}, err
	case "read":
		r, err := s.call("/kv", command)
		return assay.Members{"value": r.Value, "revision": r.Revision}, err
	case "getset": // an operation of this store's own (docs/own-workloads.md)
		command["set"] = request.Value
		r, err := s.call("/kv", command)
		return assay.Members{"value": r.Value}, err
	case "write":
		command["set"] = request.Value
	case "delete":
		command["set"] = nil
	case "cas":
		command["if_value"], command["set"] = request.OldAndNew()
	default:
		panic("unsupported operation " + request.F)
	}
	if request.Expected != nil { // a token replaces the old value of a cas
		delete(command, "if_value")
		command["if_revision"] = request.Expected
	}
	r, err := s.call("/kv", command)
	return assay.Members{"revision": r.Revision}, err
}

func (s *store) call(path string, command any) (r reply, err error) {
	status, err := s.post(path, command, &r)
	switch {
	case err != nil || status == http.StatusOK:
		return r, err
	case status == http.StatusConflict: // "mismatch" or "conflict"
		failure := assay.Fail(r.Error, "")
		failure.Current = r.Revision
		return r, failure
	default: // unknown, unless the description's "errors" call it definite
		return r, assay.Code(r.Error, "")
	}
}

func (s *store) post(path string, command any, r *reply) (status int, err error) {
	body, err := json.Marshal(command)
	if err != nil {
		return 0, err
	}
	url := "http://" + s.RemoteAddr().String() + path
	request, err := http.NewRequest("POST", url, bytes.NewReader(body))
	if err != nil {
		return 0, err
	}
	request.Header.Set("Content-Type", "application/json")
	if err = request.Write(s); err != nil {
		return 0, err
	}
	response, err := http.ReadResponse(s.responses, request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err != nil {
		return 0, err
	}
	return response.StatusCode, json.Unmarshal(body, r)
}

func main() { assay.Serve(connect) }
