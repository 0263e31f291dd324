/** Keeps AWS's SDKs, in the tests and in the programs that they start, from asking a cloud's metadata service. Loaded by .mocharc.json. */
process.env['AWS_EC2_METADATA_DISABLED'] = 'true'
for (const name of Object.keys(process.env))
  if (name.startsWith('AWS_CONTAINER_')) Reflect.deleteProperty(process.env, name)
