// Lets a test connect from a host: listens on a UNIX socket, whose clients begin with the line "ADDRESS PORT".
import { connect, createServer } from 'node:net'

createServer((near) => {
  near.on('error', () => undefined)
  near.once('data', (first) => {
    const end = first.indexOf('\n')
    const [host, port] = first.toString('latin1', 0, end).split(' ')
    const far = connect({ host, port: Number(port), noDelay: true })
    far.on('error', () => near.destroy()).write(first.subarray(end + 1))
    near.on('close', () => far.destroy()).on('end', () => near.destroy())
    near.pipe(far).pipe(near)
  })
}).listen(process.argv[2], () => console.log('ready'))
