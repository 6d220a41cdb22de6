// The path names no server, because the module is not published (docs/client-libraries.md).
module assay.invalid/libraries

go 1.19
