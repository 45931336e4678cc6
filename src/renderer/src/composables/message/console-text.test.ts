import { beforeAll, expect, it } from 'vitest'
import { loadChineseConsoleText, translateConsoleText } from './console-text'
import chinese from './console-text.zh-CN.json'
import { windowText } from './window-text'

beforeAll(loadChineseConsoleText)

it.each([
  ['Port 80 on db1 is in use. Choose another port.', 'db1 上的端口 80 已被占用。请选择其他端口。'],
  ['The response of db1 cannot be read: a packet is malformed.', '无法解析 db1 的响应：数据包格式有误。'],
  ['db1 reports: role "x" does not exist.', 'db1 报告：role "x" does not exist。'],
  ['Something new. db1 is unreachable: timed out.', 'Something new. 无法连接 db1：超时。'],
  [
    'tls.ca: It must not be empty.\nname: Give at most 64 characters.',
    'tls.ca: 不能为空。\nname: 最多允许 64 个字符。',
  ],
  ['The process exited (One. Two).', '进程已退出（One. Two）。'],
  ['There is no route named $& {1}.', '路由 $& {1} 不存在。'],
])('translates %s', (text, shown) => expect(translateConsoleText(text, 'zh-CN')).toBe(shown))

it.each(['database is locked', 'constructor', 'Use the force of habit.', 'Try again. '.repeat(1_000)])(
  'leaves foreign or overlong text as it is (%#)',
  (text) => expect(translateConsoleText(text, 'zh-CN')).toBe(text),
)

it('reaches every entry: none is hidden by another', () => {
  const fill = (text: string): string => text.replace(/\{(\d)\}/g, 'x$1')
  const hidden = Object.entries(chinese).filter(
    ([key, text]) => translateConsoleText(fill(key), 'zh-CN') !== fill(text),
  )
  expect(hidden).toEqual([])
})

it('words hints for the window in English', () =>
  expect(translateConsoleText('It failed. Check it with: quorate ssh-debug db1', 'en')).toBe(
    'It failed. Check db1 on the Hosts page.',
  ))

it('translates a reason within a Chinese text', () =>
  expect(windowText('步骤失败：The connection to db1 failed: read ECONNRESET.', 'zh-CN')).toBe(
    '步骤失败：连接 db1 失败：连接被重置。',
  ))

it.each([
  [
    'blocked by pid 8, which waits for pid 7 (psql, user app, idle in transaction, transaction 31 s old)',
    '阻塞者：pid 8，它在等待 pid 7 (psql, 用户 app, idle in transaction, 事务已持续 31 秒)',
  ],
  ['shop.orders is held by session 7 (app@db1, Sleep, 31 s)', 'shop.orders 的持有者：会话 7 (app@db1, Sleep, 31 s)'],
  ['opid 7 (app, 31 s) holds an exclusive lock', 'opid 7 (app, 31 s) 持有排他锁'],
])('translates the blocker in %s', (text, shown) =>
  expect(['zh-CN', 'en'].map((language) => windowText(text, language))).toEqual([shown, text]),
)
