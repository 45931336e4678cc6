import { expect, test } from 'vitest'
import { shortNames } from './names'

test.each([
  [
    ['127.0.0.1:7201', '127.0.0.1:7542'],
    ['…:7201', '…:7542'],
  ],
  [
    ['rb1@localhost', 'rb2@localhost'],
    ['rb1…', 'rb2…'],
  ],
  [
    ['rabbit@mq1.example.org', 'rabbit@mq2.example.org'],
    ['…@mq1…', '…@mq2…'],
  ],
  [
    ['server.1', 'server.2'],
    ['server.1', 'server.2'],
  ],
  [['127.0.0.1:7201'], ['127.0.0.1:7201']],
])('of %j stays what tells them apart', (names, short) => expect(shortNames(names)).toEqual(short))
