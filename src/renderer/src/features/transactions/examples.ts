/** Example requests. The first one creates the keys that the others expect. */
const put = (key: string, value: string): string => `{"kind": "put", "key": "${key}", "value": "${value}"}`
const add = (counter: string, value: number): string => `{"kind": "add", "counter": "${counter}", "value": ${value}}`
const booking = (counter: string): string =>
  `  {"do":   {"write": [${add(counter, 1)}]},\n   "undo": {"write": [${add(counter, -1)}]}},`
const trip = (last: string): string =>
  `{"steps": [\n${booking('seats')}\n${booking('rooms')}\n  {"last": true,\n   "do": {${last}}}\n]}`

export const EXAMPLES = {
  accounts: { kind: 'transaction', text: `{"write": [\n  ${put('ann', '100')},\n  ${put('ben', '50')}\n]}` },
  transfer: {
    kind: 'transaction',
    text: `{"expect": {"ann": "100", "ben": "50"},\n "read": ["ann", "ben"],\n "write": [\n  ${put('ann', '90')},\n  ${put('ben', '60')},\n  ${add('transfers', 1)}\n]}`,
  },
  trip: { kind: 'saga', text: trip(`"write": [${put('ticket', 'sent')}]`) },
  turnsBack: { kind: 'saga', text: trip(`"expect": {"car": "free"},\n          "write": [${put('car', 'ann')}]`) },
} as const

export type ExampleName = keyof typeof EXAMPLES
