// The first import of every script: it ends the process on a Node that the others would crash on. Node 12 must be able
// to parse it. bin/quorate.mjs has the same check, since the npm package lacks this file.
if (parseInt(process.versions.node, 10) < 26) {
  console.error(
    `✗ Quorate needs Node 26 or later, but this is Node ${process.versions.node}: install a newer one from https://nodejs.org.`,
  )
  process.exit(1)
}
