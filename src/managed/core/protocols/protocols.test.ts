import { describe, expect, it } from 'vitest'
import { RAFT } from '../raft/description'
import { changedOptions, optionChanges, optionNames, OPTIONS, optionsOf, PROTOCOL_NAMES, PROTOCOLS, supported } from '.'

describe('the description of every protocol', () => {
  it.each(PROTOCOL_NAMES)(
    'of %s agrees with the other protocols on shared options, and has valid defaults',
    (protocol) => {
      for (const name of optionNames(protocol)) {
        expect({ ...PROTOCOLS[protocol].options[name], default: null }).toEqual({ ...OPTIONS[name], default: null })
        const option = OPTIONS[name]
        if (option.kind === 'choice') expect(option.choices).toContain(option.default)
        if (option.kind === 'number')
          expect(option.default).toSatisfy((value: number) => value >= option.min && value <= option.max)
      }
    },
  )
  it('says why an operation is not supported', () => {
    expect(supported('raft', 'recover').ok).toBe(true)
    expect(supported('pbft', 'recover')).toMatchObject({
      error: { code: 'protocol-unsupported', hint: 'Bring members back until enough respond.' },
    })
  })
})

describe('the options of a cluster', () => {
  it('fall back to defaults, and exclude those of other protocols', () => {
    expect(optionsOf('raft')).toMatchObject({
      reads: 'index',
      forwarding: false,
      snapshotAfterEntries: 100_000,
      prefer: [],
    })
    expect(optionsOf('raft', { reads: 'lease' })).toEqual({ ...optionsOf('raft'), reads: 'lease' })
    expect(Object.keys(optionsOf('raft'))).toEqual(Object.keys(RAFT.options))
    expect(optionsOf('pbft', { tentative: true, forwarding: true })).toEqual({ tentative: true })
  })
  it('are stored only if they differ from the default', () => {
    expect(changedOptions('raft', {}, optionsOf('raft'))).toEqual({})
    expect(changedOptions('raft', {}, { reads: 'lease', prefer: ['n2', 'n1'], tentative: true })).toEqual({
      reads: 'lease',
      prefer: ['n2', 'n1'],
    })
  })
  it('count as changed when reset to the default, or when a list is reordered', () => {
    expect(optionChanges('raft', { reads: 'lease', forwarding: true }, { forwarding: true })).toEqual([
      { option: 'reads', from: 'lease', to: 'index' },
    ])
    expect(optionChanges('raft', { prefer: ['n2', 'n1'] }, { prefer: ['n1', 'n2'] })).toEqual([
      { option: 'prefer', from: ['n2', 'n1'], to: ['n1', 'n2'] },
    ])
    expect(optionChanges('raft', { prefer: ['n2', 'n1'] }, { prefer: ['n2', 'n1'] })).toEqual([])
    expect(changedOptions('raft', { prefer: ['n1'] }, {})).toEqual({ prefer: [] })
  })
})
