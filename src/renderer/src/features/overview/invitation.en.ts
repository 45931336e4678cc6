export default {
  invitation: {
    title: 'Attach your own cluster',
    text: 'Paste the address of one member. Quorate detects the engine and discovers the other members. Monitoring is read-only.',
    engines: 'Supported engines',
    guide: 'Guide: the first ten minutes',
    dismiss: 'Dismiss this invitation',
  },
}
