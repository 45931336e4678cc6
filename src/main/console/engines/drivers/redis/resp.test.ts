import { expect, test } from 'vitest'
import { encodeCommand, ReplyParser, type Reply } from './resp'

test('replies are the same wherever the stream is cut', () => {
  const command = ['auth', '密码\r\n*1', '']
  const bytes = Buffer.from(`+OK\r\n-ERR 错\r\n*3\r\n:-7\r\n*0\r\n*2\r\n$-1\r\n*-1\r\n${encodeCommand(command)}`)
  for (let size = 1; size <= bytes.length; size += 1) {
    const replies: Reply[] = []
    const parser = new ReplyParser((reply) => replies.push(reply))
    for (let at = 0; at < bytes.length; at += size) parser.push(bytes.subarray(at, at + size))
    expect(replies).toEqual(['OK', new Error('ERR 错'), [-7, [], [null, null]], command])
  }
})
