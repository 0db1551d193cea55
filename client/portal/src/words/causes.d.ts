// SPDX-License-Identifier: Apache-2.0
/** The sentence of each cause by its name. The build takes it from the group `moved` of the catalogue, which has plural
 * forms, or else from `cause`, so that a page does not load both. */
declare module "causes" {
  const causes: Record<string, string>;
  export default causes;
}
