// The path names no server, because the module is not published (docs/clients.md).
module assay.invalid/libraries

go 1.19
