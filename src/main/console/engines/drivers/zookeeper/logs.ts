import { prefixed, type EngineLogs } from '../../log-format'

export const LOGS: EngineLogs = {
  parsers: [
    prefixed(/^[\d-]{10}[ T]\S+ (?:\[myid:\d*\] )?- (?<level>[A-Z]+) +\[.{0,300}?\] - /),
    prefixed(/^(?:[\d:.,T -]+ )?\[.{0,200}?\] (?<level>[A-Z]+) +\S+ --? /),
  ],
}
