import { expect, test } from 'vitest'
import { redactMessage } from './message'

test.each([
  '否决了此操作：mysql -uroot -pHunter2',
  '失败（curl -u backup:Hunter2 host）',
  "连接失败：SELECT 'Hunter2'",
  '“deploy --key Hunter2”未完成。',
])('a value is found after Chinese punctuation: %s', (text) => expect(redactMessage(text)).not.toContain('Hunter2'))
