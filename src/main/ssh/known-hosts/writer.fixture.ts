/** A program that adds a given number of hosts, and prints the number of each once it is on disk. */
import { writeSync } from 'node:fs'
import { addKnownHostKey } from './add-key'

const KEY = Buffer.from('AAAAC3NzaC1lZDI1NTE5AAAAIACH8lZGtZCU0AO9/tUHSdB0ZErU7bqfXd69y8CuJBcK', 'base64')

const [file = '', name = '', from = '0', count = '0'] = process.argv.slice(2)
for (let i = Number(from); i < Number(from) + Number(count); i += 1) {
  const remembered = await addKnownHostKey(file, { address: `${name}-${i}`, port: 22, hostKeyAlias: null }, KEY, {
    hashed: false,
  })
  if (!remembered.ok) throw new Error(remembered.error.message)
  writeSync(1, `${i}\n`)
}
