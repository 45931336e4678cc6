import { describe, expect, it } from 'vitest'
import { draftOf, inputOf, presetForMember } from './form'

describe('the form of a verb', () => {
  it('sends only what the verb takes, trimmed, and omits empty fields', () =>
    expect(inputOf({ slot: 'required', to: 'optional' }, { slot: ' s1 ', to: '', member: 'a', all: true })).toEqual({
      slot: 's1',
    }))

  it('is incomplete without a required field', () => expect(inputOf({ file: 'required' }, { file: ' ' })).toBeNull())

  it('needs exactly one of a member and all', () => {
    const inputs = { member: 'optional', all: 'optional' } as const
    expect([{}, { member: 'a' }, { member: 'a', all: true }].map((draft) => inputOf(inputs, draft))).toEqual([
      null,
      { member: 'a' },
      { all: true },
    ])
  })

  it('plans before the loss is accepted', () => expect(inputOf({ acceptLoss: 'required' }, {})).toEqual({}))

  it.each([
    ['1.5s', { maxPauseMs: 1_500 }],
    ['2秒', { maxPauseMs: 2_000 }],
    ['5', null],
    ['0s', null],
    ['11m', null],
  ])('reads the budget %s', (maxPauseMs, input) =>
    expect(inputOf({ maxPauseMs: 'optional' }, { maxPauseMs })).toEqual(input),
  )

  it.each([
    [
      [
        { name: ' log_line_prefix ', value: ' %m ' },
        { name: '', value: '' },
      ],
      [{ name: 'log_line_prefix', value: '%m ' }],
    ],
    [[{ name: 'save', value: '' }], [{ name: 'save', value: '' }]],
    [[{ name: 'work_mem=8MB', value: '' }], undefined],
    [
      [
        { name: 'jit', value: 'on' },
        { name: '', value: '8MB' },
      ],
      undefined,
    ],
    [[], undefined],
  ])('reads the settings %j', (settings, expected) =>
    expect(inputOf({ settings: 'required' }, { settings })?.settings).toEqual(expected),
  )

  it('restores a preset', () => {
    const preset = { to: 'b', maxPauseMs: 250 }
    expect(inputOf({ to: 'optional', maxPauseMs: 'optional' }, draftOf(preset))).toEqual(preset)
  })
})

describe('presets', () => {
  it('offer settings on members with data, and a new replica on the primary', () =>
    expect(
      (['primary', 'replica', 'watcher'] as const).map((role) =>
        [{ settings: 'required' } as const, { address: 'required' } as const].map((inputs) =>
          presetForMember(inputs, { id: 'a', role }),
        ),
      ),
    ).toEqual([
      [{}, {}],
      [{}, null],
      [null, null],
    ]))

  it('name a member as the subject, or as the successor unless it leads', () =>
    expect([
      presetForMember({ member: 'required' }, { id: 'a', role: 'leader' }),
      presetForMember({ to: 'optional' }, { id: 'a', role: 'replica' }),
      presetForMember({ to: 'optional' }, { id: 'a', role: 'primary' }),
      presetForMember({ to: 'optional' }, { id: 'a', role: 'watcher' }),
      presetForMember({ file: 'required' }, { id: 'a', role: 'replica' }),
    ]).toEqual([{ member: 'a' }, { to: 'a' }, {}, null, null]))
})
