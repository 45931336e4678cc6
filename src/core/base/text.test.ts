import { describe, expect, it } from 'vitest'
import { ok } from './result'
import { decodeText } from './text'

const TEXT = 'grüß 你好 🙂\nsecond\n'
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')
const failureOf = (bytes: Uint8Array): string | null => {
  const decoded = decodeText(bytes, 'F')
  return decoded.ok ? null : decoded.error.message
}

describe('decodeText', () => {
  it.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a mark', Buffer.from(`\uFEFF${TEXT}`)],
    ['joined files with marks', Buffer.from(`\uFEFF${TEXT.replace('second', '\uFEFFsecond')}`)],
    ['UTF-16 LE', utf16(`\uFEFF${TEXT}`)],
    ['UTF-16 BE', utf16(`\uFEFF${TEXT}`).swap16()],
    ['CRLF', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
    ['CR', Buffer.from(TEXT.replaceAll('\n', '\r'))],
  ])('reads %s', (_name, bytes) => {
    expect(decodeText(bytes, 'F')).toEqual(ok(TEXT))
  })

  it('names the line of invalid bytes, not that of a real U+FFFD', () => {
    const bytes = Buffer.concat([Buffer.from('\uFEFF🙂ü\uFFFD\r\n\r'), Buffer.from('Müller\n', 'latin1')])
    expect(failureOf(bytes)).toBe('F is not valid UTF-8 at line 3.')
    expect(failureOf(utf16('\uFEFFa\nb').subarray(0, -1))).toBe('F is not valid UTF-16 at line 2.')
  })

  it('names what is not text', () => {
    expect(failureOf(Uint8Array.of(0x1f, 0x8b, 8))).toBe('F is compressed with gzip.')
    expect(failureOf(Uint8Array.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0))).toBe('F is in UTF-32.')
    for (const unmarked of [utf16(TEXT), utf16(TEXT).swap16()])
      expect(failureOf(unmarked)).toBe('F is in UTF-16 without a byte order mark.')
    expect(failureOf(Buffer.concat([Buffer.from('first\n'), utf16('appended')]))).toBe(
      'F is not text: line 2 contains a NUL byte.',
    )
  })

  it('replaces invalid bytes and keeps line ends on request', () => {
    expect(decodeText(Buffer.from('# ü\r\n', 'latin1'), 'F', { isLenient: true, keepsLineEnds: true })).toEqual(
      ok('# \uFFFD\r\n'),
    )
  })
})
