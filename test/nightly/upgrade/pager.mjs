// A webhook receiver, at the address and port of its arguments. It prints each message as one line.
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const [host, port] = process.argv.slice(2)
createServer(async (request, response) => {
  console.log(JSON.stringify(await json(request)))
  response.end()
}).listen(Number(port), host)
