// Package assay implements Assay's client protocol (docs/clients.md).
//
// Pass Serve a function that connects to a node. Each session has its own connection and
// goroutine, so an operation may block.
package assay

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"
)

// Request is one operation. Values and tokens are JSON text; they are nil where it has none.
type Request struct {
	ID        int64           `json:"id"`
	Session   int64           `json:"session"`
	F         string          `json:"f"`
	Key       string          `json:"key"`
	Value     json.RawMessage `json:"value"`
	Expected  json.RawMessage `json:"expected"`
	Guards    json.RawMessage `json:"guards"`
	Node      string          `json:"node"`
	Address   string          `json:"address"`
	TimeoutMs int64           `json:"timeout_ms"`
	ForMs     int64           `json:"for_ms"`

	deadline time.Time
	output   *output
	shard    string
}

// SetShard names the shard that the request is for in its response, whatever the outcome.
func (r *Request) SetShard(name string) { r.shard = name }

// OldAndNew returns the two values of a cas.
func (r *Request) OldAndNew() (json.RawMessage, json.RawMessage) {
	var pair [2]json.RawMessage
	check(json.Unmarshal(r.Value, &pair))
	return pair[0], pair[1]
}

// Pairs returns the keys and values of a load.
func (r *Request) Pairs() map[string]json.RawMessage {
	var rows [][2]json.RawMessage
	check(json.Unmarshal(r.Value, &rows))
	pairs := make(map[string]json.RawMessage, len(rows))
	for _, row := range rows {
		var key string
		check(json.Unmarshal(row[0], &key))
		pairs[key] = row[1]
	}
	return pairs
}

// View returns the name of the view that a list-view reads.
func (r *Request) View() string {
	var name string
	check(json.Unmarshal(r.Value, &name))
	return name
}

// Emit reports an event of a watch.
func (r *Request) Emit(event Members) {
	r.output.write(r, Members{"event": event})
}

// Members are those of a response, such as "value" and "revision".
type Members map[string]any

// Decode returns stored bytes as a value. What is not JSON comes back as a string, so that the
// checkers see the damage.
func Decode(stored []byte) any {
	if json.Valid(stored) {
		return json.RawMessage(stored)
	}
	return string(stored)
}

// Conn is one worker's connection to one node.
type Conn interface {
	// Perform returns the members of an ok response. An error that is no *Outcome makes the
	// outcome unknown. The context ends when the response is due.
	Perform(ctx context.Context, request *Request) (Members, error)
	// Close runs after an unknown outcome, and when the session ends.
	Close() error
}

// Connect runs before an operation unless its session is connected. It must change no key.
type Connect func(ctx context.Context, address string) (Conn, error)

// Outcome is an error that says what became of an operation.
type Outcome struct {
	Type    string `json:"-"`
	At      any    `json:"-"`
	Class   string `json:"class,omitempty"`
	Code    string `json:"code,omitempty"`
	Text    string `json:"text,omitempty"`
	Current any    `json:"current,omitempty"`
	Key     string `json:"key,omitempty"`
}

func (o *Outcome) Error() string { return fmt.Sprintf("%s%s: %s", o.Class, o.Code, o.Text) }

// Fail says that the operation never took effect and never will.
func Fail(class, text string) *Outcome { return &Outcome{Type: "fail", Class: class, Text: text} }

// Info says that the outcome is unknown.
func Info(class, text string) *Outcome { return &Outcome{Type: "info", Class: class, Text: text} }

// Code leaves the meaning to the description's "errors".
func Code(code, text string) *Outcome { return &Outcome{Code: code, Text: text} }

// Serve answers requests until the input ends. What the program prints goes to client.log.
func Serve(connect Connect) {
	out := &output{file: openResponses()}
	inboxes := map[int64]chan *Request{}
	var sessions sync.WaitGroup
	for input := json.NewDecoder(bufio.NewReader(os.Stdin)); ; {
		request := &Request{output: out}
		err := input.Decode(request)
		if err == io.EOF {
			break
		}
		check(err)
		span := time.Duration(request.TimeoutMs+request.ForMs) * time.Millisecond
		request.deadline = time.Now().Add(span)
		inbox, known := inboxes[request.Session]
		if request.F == "close" {
			if known {
				close(inbox)
				delete(inboxes, request.Session)
			}
			out.write(request, Members{"type": "ok"})
			continue
		}
		if !known {
			inbox = make(chan *Request, 1) // a session has one request at a time
			inboxes[request.Session] = inbox
			sessions.Add(1)
			go func() {
				defer sessions.Done()
				(&session{connect: connect}).run(inbox)
			}()
		}
		inbox <- request
	}
	for _, inbox := range inboxes {
		close(inbox)
	}
	sessions.Wait()
}

type session struct {
	connect Connect
	conn    Conn
}

func (s *session) run(inbox <-chan *Request) {
	for request := range inbox {
		response := s.respond(request)
		if request.shard != "" {
			response["shard"] = request.shard
		}
		request.output.write(request, response)
	}
	s.disconnect()
}

func (s *session) disconnect() {
	if s.conn != nil {
		_ = s.conn.Close()
		s.conn = nil
	}
}

func (s *session) respond(request *Request) Members {
	ctx, cancel := context.WithDeadline(context.Background(), request.deadline)
	defer cancel()
	if s.conn == nil {
		conn, err := s.connect(ctx, request.Address)
		if err != nil {
			return s.failure(err, Fail("refused", err.Error()))
		}
		s.conn = conn
	}
	members, err := s.conn.Perform(ctx, request)
	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded) {
		return s.failure(err, Info("timeout", err.Error()))
	}
	if err != nil {
		return s.failure(err, Info("reset", err.Error()))
	}
	response := Members{"type": "ok"}
	for name, value := range members {
		response[name] = value
	}
	return response
}

// The outcome applies unless the error is one itself.
func (s *session) failure(err error, outcome *Outcome) Members {
	errors.As(err, &outcome)
	if outcome.Type == "info" {
		s.disconnect()
	}
	response := Members{"error": outcome, "at": outcome.At}
	if outcome.Type != "" {
		response["type"] = outcome.Type
	}
	return response
}

// Keeps descriptor 1 from being closed as garbage.
var standardOutput = os.Stdout

// Assay offers a pipe, because any library may write to standard output.
func openResponses() *os.File {
	os.Stdout = os.Stderr
	if name, err := os.Readlink("/proc/self/fd/4"); err != nil || name != os.Getenv("ASSAY_RESPONSES") {
		return standardOutput
	}
	pipe := os.NewFile(4, "responses")
	_, err := pipe.WriteString("\n")
	check(err)
	return pipe
}

type output struct {
	lock sync.Mutex
	file *os.File
}

func (o *output) write(request *Request, response Members) {
	response["id"] = request.ID
	line, err := json.Marshal(response)
	check(err)
	o.lock.Lock()
	defer o.lock.Unlock()
	_, err = o.file.Write(append(line, '\n'))
	check(err)
}

// Exits, so that Assay knows that the client is at fault and not the store.
func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
