// A DNS server that knows no name. Without one, the name of a stopped container takes 10 s to fail.
import { createSocket } from 'node:dgram'

const NXDOMAIN_FLAGS = 0x8183
const socket = createSocket('udp4', (query, { port, address }) => {
  query.writeUInt16BE(NXDOMAIN_FLAGS, 2)
  socket.send(query, port, address)
})
socket.bind(53, process.argv[2])
