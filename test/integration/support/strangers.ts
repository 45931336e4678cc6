import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { onTestFinished } from 'vitest'

/**
 * What they say first: nothing, half a request, a request whose body never ends, a false proof after which they stay.
 */
const SAID = (port: number): readonly string[] => {
  const host = `Host: 127.0.0.1:${port}\r\n`
  return [
    '',
    'GET / HT',
    `GET / HTTP/1.1\r\n${host}X-Long: ${'x'.repeat(8_000)}`,
    `POST / HTTP/1.1\r\n${host}Content-Length: 1000000000\r\n\r\n${'x'.repeat(1_000)}`,
    `GET /console HTTP/1.1\r\n${host}Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n`,
  ]
}

const SCRIPT = `
  const [port, count, said] = JSON.parse(process.argv[1])
  for (let i = 0; i < count; i += 1) {
    const socket = require('node:net').connect({ port, host: '127.0.0.1', allowHalfOpen: true }, () => { console.log('connected'); socket.write(said[i % said.length]) })
    socket.on('error', () => {}).resume()
  }
`

/**
 * Another process that opens connections, says too little on each, and closes none. Answers how many were accepted so
 * far.
 */
export function spawnStrangers(port: number, count: number): () => number {
  const child = spawn(process.execPath, ['-e', SCRIPT, JSON.stringify([port, count, SAID(port)])], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  let connected = 0
  createInterface(child.stdout).on('line', () => void (connected += 1))
  onTestFinished(() => void child.kill('SIGKILL'))
  return () => connected
}
