// A client for Assay (docs/client-libraries.md). Adapt it to your store, and turn off retries in
// the store's library.
package main

import (
	"context"
	"encoding/json"
	"net"

	"client/assay"
)

type store struct {
	net.Conn
	replies *json.Decoder
}

func connect(ctx context.Context, address string) (assay.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	return &store{conn, json.NewDecoder(conn)}, err
}

func (s *store) Perform(ctx context.Context, request *assay.Request) (assay.Members, error) {
	command := map[string]any{"key": request.Key}
	switch request.F {
	case "write", "delete":
		command["set"] = request.Value
	case "cas":
		command["if"], command["set"] = request.OldAndNew()
	}
	deadline, _ := ctx.Deadline()
	_ = s.SetDeadline(deadline)
	if err := json.NewEncoder(s).Encode(command); err != nil {
		return nil, err
	}
	var reply struct {
		Matched bool
		Value   json.RawMessage
	}
	if err := s.replies.Decode(&reply); err != nil {
		return nil, err
	}
	if !reply.Matched {
		return nil, assay.Fail("mismatch", "")
	}
	if request.F == "read" {
		return assay.Members{"value": reply.Value}, nil
	}
	return nil, nil
}

func main() { assay.Serve(connect) }
