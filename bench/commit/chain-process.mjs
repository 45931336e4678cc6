/**
 * One link of the chain that a commit is made of, with no protocol in it: `ROLE BYTES FILE PORT...` or `client BYTES
 * PORT WRITES`. The roles are the routes of chain.ts. A server tells its port; the client tells how long each write
 * took, in milliseconds.
 */
import fs from 'node:fs'
import net from 'node:net'

const FILE_BYTES = 4 * 1024 * 1024
const ANSWER = Buffer.from([1])
const [role, size, ...rest] = process.argv.slice(2)
const WRITE_BYTES = Number(size)

/** Flushes a write on this thread, as a node does while its disk answers fast. */
function openDisk(file) {
  const fd = fs.openSync(file, 'w')
  fs.writeSync(fd, Buffer.alloc(FILE_BYTES))
  fs.fsyncSync(fd)
  let at = 0
  return (data) => {
    fs.writeSync(fd, data, 0, data.length, at)
    at = (at + data.length) % (FILE_BYTES - WRITE_BYTES)
    fs.fdatasyncSync(fd)
  }
}

const connect = (port) => net.connect({ port: Number(port), host: '127.0.0.1', noDelay: true })

/** An answer has one byte for each whole write. */
function serve(onWrite) {
  const server = net.createServer({ noDelay: true }, (socket) => {
    let bytes = 0
    socket.on('data', (data) => {
      const writes = Math.floor((bytes + data.length) / WRITE_BYTES)
      bytes = (bytes + data.length) % WRITE_BYTES
      onWrite(data, () => {
        socket.write(writes === 1 ? ANSWER : Buffer.alloc(writes))
      })
    })
  })
  server.listen(0, '127.0.0.1', () => {
    process.send({ port: server.address().port })
  })
}

/** Flushes a write and then passes it on. The last link answers. */
function line(file, port) {
  const flush = openDisk(file)
  let answer = null
  const next =
    port &&
    connect(port).on('data', () => {
      answer()
    })
  serve((data, done) => {
    flush(data)
    answer = done
    if (next) next.write(data)
    else done()
  })
}

/**
 * Passes a write on while it flushes it. `isEnough` gets, for each follower, how many answers it owes and whether it
 * has answered since the write.
 */
const star =
  (isEnough) =>
  (file, ...ports) => {
    const flush = openDisk(file)
    const followers = ports.map((port) => ({ socket: connect(port), owes: 0, hasAnswered: false }))
    let isFlushed = false
    let answer = null
    const finish = () => {
      if (answer === null || !isFlushed || !isEnough(followers)) return
      answer()
      answer = null
    }
    for (const follower of followers) {
      follower.socket.on('data', ({ length }) => {
        follower.owes -= length
        follower.hasAnswered = true
        finish()
      })
    }
    serve((data, done) => {
      isFlushed = false
      answer = done
      for (const follower of followers) {
        follower.owes += 1
        follower.hasAnswered = false
        follower.socket.write(data)
      }
      setImmediate(() => {
        flush(data)
        isFlushed = true
        finish()
      })
    })
  }

function ask(port, writes) {
  const socket = connect(port)
  const data = Buffer.alloc(WRITE_BYTES, 1)
  const tookMs = []
  let begunMs = 0
  const next = () => {
    begunMs = performance.now()
    socket.write(data)
  }
  socket.on('connect', next)
  socket.on('data', () => {
    tookMs.push(performance.now() - begunMs)
    if (tookMs.length < Number(writes)) next()
    else
      process.send({ tookMs }, () => {
        process.exit()
      })
  })
}

const ROLES = {
  client: ask,
  line,
  any: star((followers) => followers.some(({ hasAnswered }) => hasAnswered)),
  majority: star((followers) => followers.some(({ owes }) => owes === 0)),
  all: star((followers) => followers.every(({ owes }) => owes === 0)),
}
ROLES[role](...rest)
