// The network between members of etcd: passes connections to HOST on to the same ports of 127.0.0.1. Arguments: HOST
// PORT... A line "ID PORT" on standard input cuts that member off, an empty line heals. A member names itself in the
// first request of each connection.
import { connect, createServer } from 'node:net'
import { createInterface } from 'node:readline'

const [host, ...ports] = process.argv.slice(2)
const open = new Set()
let cut = []
const isCut = ({ port, from }) => cut.includes(port) || cut.includes(from)

for (const port of ports) {
  createServer((near) =>
    near
      .on('error', () => undefined)
      .once('data', (request) => {
        const connection = { near, port, from: /X-Server-From: (\w+)/i.exec(request)?.[1] }
        if (isCut(connection)) return void near.destroy()
        const far = connect(Number(port), '127.0.0.1').on('error', () => near.destroy())
        open.add(connection)
        near.on('close', () => open.delete(connection) && far.destroy())
        far.write(request)
        near.pipe(far).pipe(near)
      }),
  ).listen(Number(port), host)
}
for await (const line of createInterface({ input: process.stdin })) {
  cut = line.split(' ')
  for (const connection of open) if (isCut(connection)) connection.near.destroy()
}
process.exit()
