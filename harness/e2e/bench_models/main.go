// Serves the model that its argument names.
package main

import (
	"os"

	"client/assay"
)

func main() {
	chosen := models[os.Args[1]]
	assay.Porcupine(func() any { return chosen.initial }, chosen.step, chosen.equal,
		func(call *assay.Call) (any, any) {
			return decode(call.F, call.Value), decode(call.F, call.Result)
		}).Serve()
}
