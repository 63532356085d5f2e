namespace MeshNet.Protocol.Tests.Dns;

public sealed class NameComparerTests
{
    [Theory]
    [InlineData("web", "WEB", true)]
    [InlineData("Web-1.Demo", "wEB-1.dEMO", true)]
    [InlineData("web", "web1", false)]
    [InlineData("wéb", "WéB", true)]
    [InlineData("é", "É", false)]
    [InlineData("k", "\u212A", false)]
    [InlineData("i", "\u0130", false)]
    [InlineData("[", "{", false)]
    [InlineData("@", "`", false)]
    [InlineData("", "", true)]
    public void Two_names_are_one_when_nothing_but_the_case_of_a_to_z_differs(string name, string other, bool one)
    {
        Assert.Equal(one, NameComparer.AreOne(name, other));
        Assert.Equal(one, NameComparer.AreOne(other, name));
        Assert.Equal(one, NameComparer.Fold(name) == NameComparer.Fold(other));
        Assert.Equal(one, NameComparer.Instance.Compare(name, other) == 0);
        Assert.True(!one || NameComparer.Instance.GetHashCode(name) == NameComparer.Instance.GetHashCode(other));
    }

    [Fact]
    public void Every_letter_is_folded_as_dns_folds_it()
    {
        for (int character = 0; character <= char.MaxValue; character++)
        {
            string folded = NameComparer.Fold(((char)character).ToString());
            Assert.Equal(character is >= 'A' and <= 'Z' ? (char)(character + 32) : (char)character, folded[0]);
        }
    }
}
