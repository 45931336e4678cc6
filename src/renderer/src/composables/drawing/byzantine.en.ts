export default { drawing: { roles: { byzantine: 'Proven Byzantine' } } }
