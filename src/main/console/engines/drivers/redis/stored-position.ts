/** Reads the replication offset in a stopped server's RDB. An AOF may hold later writes, and records no offset. */
import type { PositionReader } from '../../stored-position'
import { rdbField } from './operations/lost-writes'

export const POSITION: PositionReader = {
  script: String.raw`set -- *.rdb
[ $# = 1 ] && [ -z "$(find . -maxdepth 2 -name '*.aof')" ] && od -An -v -tx1 -N512 "./$1" | tr -d ' \n'`,
  parse(output) {
    const head = Buffer.from(output.trim(), 'hex')
    const history = rdbField(head, 'repl-id') ?? ''
    const offset = rdbField(head, 'repl-offset') ?? ''
    if (!/^[\da-f]{40}$/.test(history) || !/^\d+$/.test(offset)) return null
    return { label: `${history.slice(0, 8)}:${offset}`, reach: new Map([[history, BigInt(offset)]]) }
  },
}
