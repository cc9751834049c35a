export = { double: ({ payload }: { payload: number }) => 2 * payload };
