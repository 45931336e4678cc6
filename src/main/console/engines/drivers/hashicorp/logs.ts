import { prefixed, type EngineLogs } from '../../log-format'

export const LOGS: EngineLogs = { parsers: [prefixed(/^ *[\d-]{10}T\S+ \[(?<level>[A-Z]+)\] +/)] }
